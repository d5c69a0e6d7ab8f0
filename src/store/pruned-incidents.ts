// Finds the incidents that retention may delete, and deletes them with all their rows.

import { sql } from "kysely";
import type { OldIncident } from "../core/ports/pruning.ts";
import type { Incident } from "../core/records/incident.ts";
import type { Report } from "../core/records/incident-report.ts";
import type { Transaction } from "./backend.ts";
import { parseBodies } from "./bodies.ts";
import { type Database, toStatement } from "./dialect.ts";
import { incidentReads, prunedCounter } from "./incidents.ts";

/**
 * Merged incidents share a timeline and a report, so none is deleted before all are old enough.
 * An incident is also kept while one of its requests is, since it decides who may see the request.
 */
export const oldIncidents = (before: number) => sql`incidents WHERE part_of NOT IN (
  SELECT part_of FROM incidents WHERE finished_at IS NULL OR finished_at >= ${before} OR EXISTS (
    SELECT 1 FROM incident_entries JOIN requests ON requests.id = incident_entries.request
    WHERE incident_entries.incident = incidents.id AND requests.pruned IS NULL))`;

export async function pruneIncidents(transaction: Transaction, before: number, limit: number): Promise<number> {
  const { database } = transaction;
  // The limit is low, since each incident can have thousands of rows.
  const { rows } = await sql<{ id: string; number: number; body: string }>`
    SELECT id, number, body FROM ${oldIncidents(before)} ORDER BY number LIMIT ${Math.min(limit, 5)}`.execute(database);
  if (rows.length === 0) return 0;
  const ids = rows.map(({ id }) => id);
  for (const { id } of parseBodies<Incident>(rows).filter(({ isPrivate }) => isPrivate))
    transaction.later({
      sql: `INSERT INTO pruned_private (key)
        SELECT CAST(? AS TEXT) UNION ALL SELECT channel FROM incident_channels WHERE incident = ?`,
      params: [id, id],
    });
  for (const table of ["incident_entries", "incident_reports", "incident_alerts", "incident_channels"] as const)
    transaction.later(toStatement(database.deleteFrom(table).where("incident", "in", ids).compile()));
  transaction.later(toStatement(database.deleteFrom("incidents").where("id", "in", ids).compile()), {
    sql: `INSERT INTO counters (name, value) VALUES (?, ?)
      ON CONFLICT (name) DO UPDATE SET value = excluded.value WHERE counters.value < excluded.value`,
    params: [prunedCounter, Number(rows.at(-1)?.number)],
  });
  return rows.length;
}

export async function* oldIncidentCopies(database: Database, before: number): AsyncGenerator<OldIncident> {
  const reads = incidentReads({ database });
  const { rows } = await sql<{ id: string }>`SELECT id FROM ${oldIncidents(before)} ORDER BY number`.execute(database);
  for (const { id } of rows) {
    const reports: (Report | null)[] = [];
    for (const { version } of await reads.reports(id)) reports.push(await reads.report(id, version));
    const timeline = await reads.timeline([id], { limit: Number.MAX_SAFE_INTEGER });
    const incident = await reads.get(id);
    // Read last: another replica may have pruned it meanwhile.
    if (incident !== null) yield { id, body: JSON.stringify({ incident, timeline, reports }) };
  }
}
