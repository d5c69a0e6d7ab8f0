// Finds how far back the store still has everything, from the first record of the audit log and from its prunings.

import { numberAt } from "../core/json/json.ts";
import type { KeptSince } from "../core/ports/requests.ts";
import type { AuditRecord } from "../core/records/audit.ts";
import type { ListRecords } from "./sentences/search.ts";

/** A pruning a day makes a few records, so this reaches back about a year. */
const maxPrunings = 1_000;

/** Returns null if nothing is missing after `since`. Without `since`, only a pruning counts. */
export async function keptSince(
  list: ListRecords,
  kind: "records" | "incidents",
  since: number | undefined,
): Promise<KeptSince | null> {
  const prunings = await list({ codes: ["log.pruned"], since: since ?? 0, limit: maxPrunings });
  const pruned = Math.max(0, ...prunings.map((record) => prunedBefore(record, kind)));
  if (pruned > (since ?? 0)) return { at: pruned, why: "pruned" };
  if (since === undefined) return null;
  const [first] = await list({ beforeSeq: 1, limit: 1 });
  return first !== undefined && first.at > since ? { at: first.at, why: "began" } : null;
}

/** Returns 0 if the pruning removed nothing of that kind. */
function prunedBefore({ at, outcome, details }: AuditRecord, kind: "records" | "incidents"): number {
  if (outcome !== "ok") return 0;
  if (kind === "incidents")
    return numberAt(details, 0, "others", "incidents") > 0 ? numberAt(details, 0, "others", "before") : 0;
  return numberAt(details, 0, "count") > 0 ? at - numberAt(details, 0, "retention", "records") : 0;
}
