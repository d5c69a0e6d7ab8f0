// Says in which session SQL runs: its time zone, its role and its settings.

import { type SqlInput, sqlFindingsOf } from "../../core/records/sql.ts";
import { needsAllRows } from "../../core/sql/row-security.ts";
import { refreshCommand } from "../../core/sql/session.ts";
import { formatDuration } from "../../core/time/duration.ts";

export const formatViewInTitle = ({ loginView, asOwner }: SqlInput): string =>
  loginView && !asOwner ? ", on only the rows that row security shows" : "";

/** The card leads with it. */
export function loginViewLines(sql: SqlInput): readonly string[] {
  if (sql.asOwner && !needsAllRows(sql))
    return [
      `As ${sql.owner} it sees the rows of all tenants. Only a table that forces row security hides rows from its conditions and copies.`,
    ];
  if (!sql.loginView) return [];
  return [
    "It sees only the rows that row security shows to the bot's login. To its conditions and copies, the other rows don't exist.",
  ];
}

export function sessionLines(sql: SqlInput): readonly string[] {
  const { timeZone, isolation, statementTimeoutMs } = sql;
  const settings = Object.entries({ ...sql.defaults, ...sql.settings })
    .map(([name, value]) => `${name} = '${value.replaceAll("'", "''")}'`)
    .toSorted();
  return [
    ...roleLines(sql),
    ...rowSecurityLines(sql),
    ...(sql.hasTemporaryTables ? ["Temporary tables belong to the bot's login, and end with the transaction."] : []),
    ...(timeZone === undefined ? [] : [`Time zone: ${timeZone}`]),
    ...(settings.length === 0 ? [] : [`Settings: ${settings.join(", ")}`]),
    ...(isolation === undefined ? [] : [`Isolation: ${isolation.toLowerCase()}`]),
    ...(statementTimeoutMs === undefined ? [] : [`Limit for each statement: ${formatLimit(statementTimeoutMs)}`]),
  ];
}

/** A script can set a limit in milliseconds. */
export const formatLimit = (ms: number): string => (ms % 1_000 === 0 ? formatDuration(ms) : `${ms}ms`);

function roleLines(sql: SqlInput): readonly string[] {
  if (sql.asOwner) return [`All of it runs as ${sql.owner}, and it returns no rows.`];
  const { kind, owner, creator, otherKinds = [], uncounted = [] } = sql;
  const withRefresh = kind === "ddl" ? "DDL and REFRESH run" : "REFRESH runs";
  const runs = uncounted.includes(refreshCommand) ? withRefresh : "DDL runs";
  const others =
    kind !== "ddl" || otherKinds.length > 0 ? " Other statements, DO and CALL run as the bot's login." : "";
  const created = owner === undefined ? "New objects" : "Objects that DO or CALL creates";
  return [
    ...(owner === undefined ? [] : [`${runs} as ${owner}.${others}`]),
    ...(creator === undefined ? [] : [`${created} belong to the bot's role ${creator}, unless the SQL names another.`]),
  ];
}

function rowSecurityLines(sql: SqlInput): readonly string[] {
  const isWrite = sql.kind !== "read" && sql.maintenance === undefined;
  const isGuarded = isWrite && needsAllRows(sql) && sqlFindingsOf(sql).hasRowSecurity;
  return isGuarded ? ["If row security applies to one of its queries, it is rolled back."] : [];
}
