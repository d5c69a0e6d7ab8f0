// Lists the releases within a plot's time range, for the plot to mark.
import { mapAt } from "../../core/json/json.ts";
import type { Picture } from "../../core/messages/picture.ts";
import { firstRevisionOf } from "../../kubernetes/history.ts";
import type { Facts } from "./facts.ts";
import { momentAt } from "./times.ts";

export function momentsIn({ objects }: Pick<Facts, "objects">, { fromMs, untilMs }: Picture): Picture["moments"] {
  return objects
    .filter(({ kind }) => kind === "ReplicaSet")
    .flatMap((set) => {
      const atMs = momentAt(set, "metadata", "creationTimestamp") ?? 0;
      const revision = firstRevisionOf(mapAt(set, "metadata", "annotations"));
      return atMs < fromMs || atMs > untilMs || revision === "" ? [] : [{ atMs, says: `release ${revision}` }];
    })
    .toSorted((a, b) => a.atMs - b.atMs);
}
