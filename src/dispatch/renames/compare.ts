// Compares two lists of clusters by their uids, and reports what happened to each cluster.
import type { KnownCluster } from "../../core/records/known-clusters.ts";

export type ClusterChange = { readonly from: KnownCluster } & (
  | { readonly kind: "renamed" | "environment"; readonly to: KnownCluster }
  /** The cluster keeps its name, and is also accepted under the name in `to`. */
  | { readonly kind: "second-name"; readonly to: KnownCluster }
  /** Its name now means another cluster, and it has no other name. */
  | { readonly kind: "replaced"; readonly to: KnownCluster }
  /** `candidates` have not answered yet, so one of them may be this cluster. */
  | { readonly kind: "removed"; readonly candidates: readonly KnownCluster[] }
);

/** `after` has only configured clusters. A cluster that `before` marks as removed is not reported again until it is back. */
export function compareClusters(
  before: readonly KnownCluster[],
  after: readonly KnownCluster[],
): readonly ClusterChange[] {
  return before.flatMap((from): readonly ClusterChange[] => {
    const sameName = after.find(({ name }) => name === from.name);
    const sameUid = after.filter(({ name, uid }) => uid !== "" && uid === from.uid && name !== from.name);
    if (sameName !== undefined && (from.uid === "" || from.uid === sameName.uid)) {
      const isNew = (to: KnownCluster) => !before.some(({ name, uid }) => name === to.name && uid === to.uid);
      return [
        ...(sameName.environment === from.environment ? [] : [{ kind: "environment", from, to: sameName } as const]),
        ...sameUid.filter(isNew).map((to) => ({ kind: "second-name", from, to }) as const),
      ];
    }
    const [to] = sameUid;
    if (to !== undefined) return [{ kind: "renamed", from, to }];
    if (sameName !== undefined) return [{ kind: "replaced", from, to: sameName }];
    if (from.isRemoved === true) return [];
    return [{ kind: "removed", from, candidates: from.uid === "" ? [] : after.filter(({ uid }) => uid === "") }];
  });
}
