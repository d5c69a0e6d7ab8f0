// Starts a sample cluster for staging, and puts workloads into sample clusters.
import { createHash } from "node:crypto";
import { type SampleCluster, startSampleCluster } from "../../demo/cluster/cluster.ts";
import { DEMO_BOT, demoTokens, seedDemo } from "../../demo/cluster/seed/demo.ts";
import { minuteMs } from "../../src/core/time/duration.ts";
import { writeTemporaryFile } from "./temporary-file.ts";
import type { Teardown } from "./test-env.ts";

/** As the pods of a sample cluster report it. */
export const digestOf = (image: string): string => `sha256:${createHash("sha256").update(image).digest("hex")}`;
export const pinned = (image: string): string => `${image}@${digestOf(image)}`;

export interface Staging {
  readonly cluster: SampleCluster;
  /** Adds the cluster and the order of environments to a configuration. */
  config(text: string): string;
}

/** Its clock stands 45 minutes ago and moves only by `advance`, so what becomes ready in it has been healthy that long. */
export async function startStaging(t: Teardown): Promise<Staging> {
  const cluster = await startSampleCluster({
    name: "staging",
    seed: seedDemo,
    tokens: demoTokens((user) => `token-of-${user}`),
    podReadyMs: 20,
    clock: { kind: "stepped", startMs: Date.now() - 45 * minuteMs },
  });
  t.after(() => cluster.stop());
  const kubeconfig = writeTemporaryFile(t, "staging", "");
  cluster.kubeconfig(DEMO_BOT, kubeconfig);
  const entry = `  - ${JSON.stringify({ name: "staging", environment: "staging", kubeconfig })}\n`;
  return {
    cluster,
    config: (text) =>
      `${text.replace("clusters:\n", `clusters:\n${entry}`)}promotion: { environments: [staging, production] }\n`,
  };
}
