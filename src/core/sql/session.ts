// The part of a plan that says in which session its SQL runs: the time zone, the role and the settings.

import type { SqlIsolation } from "./frame.ts";
import type { SqlStatement } from "./statements.ts";

/** By name, in lower case. */
export type SqlSettings = Readonly<Record<string, string>>;

/** Each holds for the whole transaction. A plan of 0.2.0 has none: it reads in UTC, and writes in its login's zone. */
export type SqlSession = {
  readonly timeZone?: string;
  /** The role as which DDL runs. Absent if none is configured, or if no statement runs as it. */
  readonly owner?: string;
  /** What the script sets, such as a tenant. */
  readonly settings?: SqlSettings;
  /** The database's values where the login has others, such as the order of day and month. */
  readonly defaults?: SqlSettings;
  readonly isolation?: SqlIsolation;
  /** The script's own limit for each statement. */
  readonly statementTimeoutMs?: number;
};

/** All that a connection must set to give SQL its approved meaning, except for the role. */
export function sessionSettings({ timeZone, defaults, settings }: SqlSession): SqlSettings {
  return { ...defaults, ...(timeZone !== undefined && { timezone: timeZone }), ...settings };
}

export const refreshCommand = "REFRESH MATERIALIZED VIEW";

/**
 * DO and a write to a catalog count as DDL for rules, but get no more rights than a write.
 * A refresh counts as a write, but the server runs its query as the view's owner, whoever sends it.
 */
export function runsAsOwner({ kind, command, writes }: Pick<SqlStatement, "kind" | "command" | "writes">): boolean {
  return command === refreshCommand || (kind === "ddl" && command !== "DO" && writes.length === 0);
}
