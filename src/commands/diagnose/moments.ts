// Lists a workload's releases, for a plot to mark.
import { listAt, mapAt, textAt } from "../../core/json/json.ts";
import type { Picture } from "../../core/messages/picture.ts";
import { momentAt } from "../../kubernetes/health/times.ts";
import { firstRevisionOf } from "../../kubernetes/revisions/undo-target.ts";
import type { Facts } from "./facts.ts";

type Moments = Picture["moments"];

/** Oldest first. The facts also hold the ReplicaSets of other workloads, which `owner` leaves out. */
export function releasesIn({ objects }: Pick<Facts, "objects">, owner?: string): Moments {
  return objects
    .filter(({ kind }) => kind === "ReplicaSet")
    .filter((set) => owner === undefined || owner === textAt(listAt(set, "metadata", "ownerReferences")[0], "name"))
    .flatMap((set) => {
      const atMs = momentAt(set, "metadata", "creationTimestamp") ?? 0;
      const revision = firstRevisionOf(mapAt(set, "metadata", "annotations"));
      return revision === "" ? [] : [{ atMs, says: `release ${revision}` }];
    })
    .toSorted((a, b) => a.atMs - b.atMs);
}

/** The releases of the plotted workload. For another target, such as a Service, those of all that was read. */
export function momentsIn(facts: Pick<Facts, "objects">, { fromMs, untilMs }: Picture, own: Moments = []): Moments {
  return (own.length > 0 ? own : releasesIn(facts)).filter(({ atMs }) => atMs >= fromMs && atMs <= untilMs);
}
