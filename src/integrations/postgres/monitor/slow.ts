// Reads what runs now, and which queries have cost the most time by pg_stat_statements.

import type { ConnectFailure } from "../../../core/ports/databases.ts";
import type { QueryCosts, SlowQueries } from "../../../core/sql/database-state.ts";
import type { Connector } from "../port.ts";
import { type Catalog, msSince, type Row, withCatalog } from "./catalog.ts";
import { noActivity, queryStart, readActivity, showQuery } from "./sessions.ts";

const maxCosts = 5;
const unseen = { kind: "unseen" } as const;

export function readSlow(connector: Connector): Promise<SlowQueries | ConnectFailure> {
  return withCatalog(connector, undefined, async (catalog) => ({
    ...((await readActivity(catalog)) ?? noActivity),
    costs: await readCosts(catalog),
    unseen: catalog.unseen,
  }));
}

/** The library defines its settings only if the server has loaded it. */
const extensionQuery = `
SELECT (SELECT setting FROM pg_settings WHERE name = 'pg_stat_statements.track') AS track,
  extnamespace::regnamespace AS schema, extversion, has_schema_privilege(extnamespace, 'USAGE') AS may_use
FROM (SELECT) AS server LEFT JOIN pg_extension ON extname = 'pg_stat_statements'`;

async function readCosts(catalog: Catalog): Promise<QueryCosts> {
  const [extension] = (await catalog.read("the extensions", extensionQuery)) ?? [];
  if (extension === undefined) return unseen;
  const [track, schema] = [extension.text("track"), extension.text("schema")];
  if (track === null || schema === null) return { kind: "off", isLoaded: track !== null, isCreated: schema !== null };
  if (track === "none") catalog.unseen.push("pg_stat_statements counts nothing. Admin: set its track to top.");
  if (!extension.flag("may_use")) {
    catalog.unseen.push(
      `The bot's login can't read pg_stat_statements. Admin: grant it USAGE on the schema ${extension.name("schema")}.`,
    );
    return unseen;
  }
  const minor = Number(extension.text("extversion")?.split(".")[1]);
  const rows = await catalog.read("pg_stat_statements", costsQuery(schema, minor));
  if (rows === null) return unseen;
  const since = rows[0]?.text("since_ms") ?? null;
  return { kind: "read", top: await Promise.all(rows.map(toCost)), sinceMs: since === null ? null : Number(since) };
}

/**
 * The server has quoted `schema`. The columns follow the extension's version, which an upgrade of the server leaves as
 * it is: 1.8 renamed the time, and 1.9 marks nested statements, whose time their callers have too.
 */
function costsQuery(schema: string, minor: number): string {
  const time = minor < 8 ? "total_time" : "total_exec_time";
  const since = minor < 9 ? "NULL" : `(SELECT ${msSince("stats_reset")} FROM ${schema}.pg_stat_statements_info)`;
  return `SELECT ${queryStart} AS query, calls, ${time} AS total_ms, ${time} / nullif(sum(${time}) OVER (), 0) AS share,
      ${since} AS since_ms
    FROM ${schema}.pg_stat_statements
    WHERE dbid = (SELECT oid FROM pg_database WHERE datname = current_database()) AND calls > 0
      AND userid <> (SELECT oid FROM pg_roles WHERE rolname = session_user) ${minor < 9 ? "" : "AND toplevel"}
    ORDER BY total_ms DESC LIMIT ${maxCosts}`;
}

/** The extension replaces the values of a query, but keeps its comments, and the literals of most utility statements. */
async function toCost(row: Row) {
  return {
    query: await showQuery(row.text("query")),
    calls: row.number("calls"),
    totalMs: row.number("total_ms"),
    share: row.number("share"),
  };
}
