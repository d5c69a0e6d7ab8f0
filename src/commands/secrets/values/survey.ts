// Runs a read of Secrets or certificates in each cluster of a target, and reports what could not be read.

import { type Gaps, joinDistinctGaps } from "../../../core/gaps.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { type Target, targetCluster } from "../../../core/verbs/params.ts";
import { scopeIn } from "../../../kubernetes/live/cluster-scope.ts";
import type { ListingContext } from "../../../kubernetes/live/in-clusters.ts";
import { requireCluster } from "../../../kubernetes/live/live.ts";

export interface Survey<T> extends Gaps {
  readonly items: readonly T[];
}

/** If the target is an object, its whole namespace is read. */
export async function surveyClusters<T>(
  ports: Pick<Ports, "clusters" | "checks">,
  target: Target,
  read: (listing: ListingContext) => Promise<Survey<T>>,
): Promise<Survey<T>> {
  const onlyCluster = targetCluster(target);
  const names = onlyCluster === null ? ports.clusters.all().map(({ name }) => name) : [onlyCluster];
  const namespace =
    target.kind === "object" ? target.object.namespace : target.kind === "namespace" ? target.namespace : null;
  const all = await Promise.all(
    names.map(async (name): Promise<Survey<T>> => {
      const cluster = requireCluster(ports.clusters, name);
      if (isRefusal(cluster)) return { items: [], gaps: [cluster.message] };
      return read({ ports, cluster, namespace, scope: scopeIn(cluster, namespace) });
    }),
  );
  return { items: all.flatMap(({ items }) => items), ...joinDistinctGaps(all) };
}

export function formatSurveyTitle(title: string, { items, gaps }: Survey<unknown>, problemCount: number): string {
  const trouble = problemCount === 0 ? "" : `, ${problemCount} ${problemCount === 1 ? "needs" : "need"} attention`;
  return `${title}${gaps.length > 0 ? " (incomplete)" : ""}: ${items.length || "none"} found${trouble}`;
}
