// Finds the database of approved SQL, and refuses if the accepted configuration no longer allows what was approved.

import { canonicalJson } from "../../core/json/digest.ts";
import { type Database, findDatabase } from "../../core/ports/databases.ts";
import type { EffectChange } from "../../core/records/plan.ts";
import type { SqlInput } from "../../core/records/sql.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { findLongRisk, longLimits } from "../../core/sql/long-work.ts";
import type { Deps } from "../../dispatch/deps.ts";

export function findApprovedDatabase(deps: Pick<Deps, "systems">, change: EffectChange): Database | Refusal {
  const database = findDatabase(deps.systems, change.on);
  if (isRefusal(database)) return database;
  const { name, url, environment, workloads, logins, limits } = database.entry;
  const changed = (what: string) => refuse("plan-drifted", `The database ${name} ${what}.`, "Request it again.");
  if (url !== change.identity) return changed("has another address now than the one that was approved");
  const scope = { name, environment, workloads: workloads.map(({ cluster, namespace }) => ({ cluster, namespace })) };
  if (canonicalJson(scope) !== canonicalJson(change.database ?? null))
    return changed("has another environment or other workloads now");
  const { kind, maxRows, timeoutMs, asOwner } = change.input as SqlInput;
  if (asOwner && !database.entry.allowAsOwner) return changed("no longer lets scripts run as its owner");
  const login = kind === "read" ? "read" : "write";
  if (logins[login] === undefined) return changed(`no longer has a login to ${login}`);
  const own = findLongRisk(change.input as SqlInput) === null ? limits[login] : longLimits(database.entry);
  const isWithin = timeoutMs <= own.maxTimeoutMs && (maxRows ?? 0) <= own.maxRows;
  return isWithin ? database : changed("has lower limits now");
}
