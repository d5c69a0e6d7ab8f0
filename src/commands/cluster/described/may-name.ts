// Asks the policy whether the description of one object may name a pod that is related to it.

import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Checks } from "../../../core/ports/checks.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { isRefusal } from "../../../core/refusal.ts";

export interface Readers {
  readonly cluster: Cluster;
  readonly checks: Pick<Checks, "denies">;
}

/** Leaves out the pods that a rule denies to `get` or `describe`. A missing rule denies nothing. */
export async function keepNameable(
  { cluster, checks }: Readers,
  pods: readonly KubeObject[],
): Promise<readonly KubeObject[]> {
  const kind = await cluster.kindOfManifest("v1", "Pod");
  if (isRefusal(kind)) return [];

  return pods.filter((pod) => {
    const namespace = textAt(pod, "metadata", "namespace");
    const name = textAt(pod, "metadata", "name");
    const where = { cluster: cluster.info.name, namespace };
    const places = [{ kind: "object", object: { ...where, kind, name, uid: "" } } as const];
    const denial =
      checks.denies("get", places, { ...where, kind: kind.resource, name }, "by-rule") ??
      checks.denies("describe", places, {}, "by-rule");
    return denial === null;
  });
}

/** One line, or none if nothing is left out. */
export function formatLeftOut(count: number): readonly string[] {
  return count === 0 ? [] : [`Left out: ${count} that the policy denies you`];
}
