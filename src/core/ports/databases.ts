// The port through which verbs and features reach the configured databases.

import { type DatabaseEntry, databaseSystem, type LoginKind } from "../config/databases.ts";
import { type Refusal, refuse, withCorrection } from "../refusal.ts";
import type { DatabaseBatches } from "../sql/database-batches.ts";
import type { DatabaseMaintenance } from "../sql/database-maintenance.ts";
import type { ReadEnd, ReadOrder } from "../sql/database-reads.ts";
import type { Activity, DatabaseState, SlowQueries } from "../sql/database-state.ts";
import type { DatabaseWrites } from "../sql/database-writes.ts";
import type { SqlInput } from "../sql/input.ts";
import type { InspectionRequest, SqlInspection } from "../sql/inspection.ts";
import type { DatabaseUndo } from "../sql/saved-rows.ts";
import type { SqlParser } from "../sql/statements.ts";
import { formatList } from "../text/format-list.ts";
import { nearest } from "../text/nearest.ts";

/** Each call has a connection and a deadline of its own. */
export interface Database extends DatabaseWrites {
  readonly entry: DatabaseEntry;
  /** Connects and runs one harmless statement. Returns null if that worked. */
  check(login: LoginKind): Promise<ConnectFailure | null>;
  readonly monitor: DatabaseMonitor;
  readonly batches: DatabaseBatches;
  maintenance(): Promise<DatabaseMaintenance>;
  undo(): Promise<DatabaseUndo>;
  /** Needs no connection. */
  readonly readStatements: SqlParser["readStatements"];
  /** Runs nothing of the SQL. Refuses, in words that a channel may see, if it would fail or the catalog can't be read. */
  inspect(request: InspectionRequest): Promise<SqlInspection | Refusal>;
  /** Whether the writing login may explain these writes for a read. `read` checks that again. */
  checkWritePlan(input: SqlInput): Promise<Refusal | null>;
  /** Each call sends the statement once. After a refusal it was not sent. */
  read(order: ReadOrder): Promise<ReadEnd | Refusal>;
}

/** No lock on a table delays these reads. What can't be read is named in `unseen`. */
export interface DatabaseMonitor {
  readState(signal?: AbortSignal): Promise<DatabaseState | ConnectFailure>;
  readSlow(): Promise<SlowQueries | ConnectFailure>;
  /** All sessions, with the query of this one. */
  readSessions(pid: number): Promise<Activity | Refusal>;
}

/** Where a connection failed. After `settings` and `busy` the server was not asked. */
export type ConnectStep =
  | "settings"
  | "busy"
  | "name"
  | "connection"
  | "tls"
  | "starting"
  | "access"
  | "password"
  | "database"
  | "too-many-clients"
  | "pooler"
  | "answer"
  | "own-store";

/** None of the caller's statements was sent. Its text holds no secret and no words of the server, so a channel may see it. */
export interface ConnectFailure extends Refusal {
  readonly step: ConnectStep;
}

/** The part of `Systems` that has the databases. */
interface DatabaseSystems {
  instances(system: string): readonly { readonly database?: Database }[];
}

/** In the order of the accepted configuration. */
export function listDatabases(systems: DatabaseSystems): readonly Database[] {
  return systems.instances(databaseSystem).flatMap(({ database }) => database ?? []);
}

export function findDatabase(systems: DatabaseSystems, name: string): Database | Refusal {
  const all = listDatabases(systems);
  const found = all.find(({ entry }) => entry.name === name.toLowerCase());
  if (found !== undefined) return found;
  if (all.length === 0)
    return {
      ...refuse(
        "no-such-system",
        "No database is configured.",
        "The admin of the bot adds one with countersign init --add database.",
      ),
      byOthers: true,
    };
  const names = all.map(({ entry }) => entry.name);
  const [near] = nearest(name, names, 1);
  const hint = near === undefined ? `The databases are ${formatList(names, 20)}.` : `Did you mean ${near}?`;
  return withCorrection(
    { value: name, guesses: near === undefined ? [] : [near] },
    refuse("no-such-system", `There is no database “${name}”.`, hint),
  );
}
