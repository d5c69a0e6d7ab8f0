// Runs one read in several clusters, within the policy and RBAC, and reports what could not be read.

import type { Clusters } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { CheckContext } from "../../core/verbs/check.ts";
import { flag } from "../../core/verbs/params.ts";
import { type ClusterCheckContext, inClusters } from "./in-clusters.ts";
import { requireCluster } from "./live.ts";

/** A channel's defaults do not apply to these flags. A flag that is left out means all. */
export const acrossParams = {
  cluster: { ...flag({ usage: "CLUSTER", summary: "which cluster; all if left out" }), isTypedOnly: true },
  namespace: { ...flag({ usage: "NAMESPACE", summary: "which namespace; all if left out" }), isTypedOnly: true },
} as const;

export function targetsAcross(
  clusters: Clusters,
  only: { readonly cluster?: string | undefined; readonly namespace?: string | undefined },
): readonly CheckContext["target"][] | Refusal {
  const named = only.cluster === undefined ? null : requireCluster(clusters, only.cluster);
  if (isRefusal(named)) return named;
  const { namespace } = only;
  return (named === null ? clusters.all() : [named.info]).map(({ name: cluster }) =>
    namespace === undefined ? { kind: "cluster", cluster } : { kind: "namespace", cluster, namespace },
  );
}

export type ClusterReader = Pick<CheckContext, "ports" | "person">;

export async function readAcross<T>(
  reader: ClusterReader,
  targets: readonly CheckContext["target"][],
  read: (here: ClusterCheckContext, missing: (message: string) => void) => Promise<readonly T[]>,
): Promise<{ readonly found: readonly T[]; readonly gaps: readonly string[] }> {
  const results = await Promise.all(
    targets.map(async (target) => {
      let found: readonly T[] = [];
      const verdicts = await inClusters(async (here) => {
        const missing: { unchecked: string }[] = [];
        found = await read(here, (unchecked) => missing.push({ unchecked }));
        return missing;
      })({ ...reader, target, now: reader.ports.clock.now() });
      const where = target.kind === "everything" ? "" : `${target.cluster}: `;
      return {
        found,
        gaps: verdicts.flatMap((verdict) => ("unchecked" in verdict ? [`${where}${verdict.unchecked}`] : [])),
      };
    }),
  );
  return { found: results.flatMap(({ found }) => found), gaps: [...new Set(results.flatMap(({ gaps }) => gaps))] };
}
