// Keeps the sample cluster's new pods from becoming ready, so that a rollout lasts until the test ends it.
import type { TestEnv } from "./test-env.ts";

export function holdPods() {
  let readyMs = 3_600_000;
  return {
    podReadyMs: (): number => readyMs,
    /** Replaces the pods of this workload in shop, since those that are held keep their pace. */
    release({ cluster: { objects } }: Pick<TestEnv, "cluster">, workload: string): void {
      readyMs = 20;
      for (const { name } of objects.list("Pod", "shop").map(({ metadata }) => metadata))
        if (name.startsWith(`${workload}-`)) objects.delete({ kind: "Pod", namespace: "shop", name });
    },
  };
}
