// Recognizes SQL that may run for hours: maintenance, and a write in batches.

import type { DatabaseEntry } from "../config/databases.ts";
import type { LongSqlRisk } from "../policy/risk.ts";
import { hourMs } from "../time/duration.ts";
import type { SqlInput } from "./input.ts";

type Work = Pick<SqlInput, "maintenance" | "batches">;

/** Each has a turn of its own in its database, so that it keeps no other write waiting. */
export function findLongWork({ maintenance, batches }: Work): "maintenance" | "batches" | null {
  if (maintenance !== undefined) return "maintenance";
  return batches === undefined ? null : "batches";
}

/** The risk that a rule must name. ANALYZE and a plain REINDEX have none: they are DDL, with its limits. */
export const findLongRisk = ({ maintenance, batches }: Work): LongSqlRisk | null =>
  batches === undefined ? (maintenance?.risk ?? null) : "batches";

/** The limits for SQL that has such a risk. */
export function longLimits({ limits: { write, long } }: DatabaseEntry): DatabaseEntry["limits"]["write"] {
  return { ...write, timeoutMs: hourMs, maxTimeoutMs: 12 * hourMs, ...long };
}
