// Judges the rights of a database's login: none may be a superuser, and the reader must not be able to write.

import type { LoginKind } from "../../core/config/databases.ts";
import { counted } from "../../core/text/plural.ts";
import type { LoginRights, RightKind } from "../../integrations/postgres/rights/read.ts";
import { type Finding, fail, ok, warn } from "./finding.ts";

const page = "docs/integrations/postgresql.md";

const waysToWrite: readonly (readonly [RightKind, string])[] = [
  ["writes", "write to"],
  ["sequences", "move the sequences"],
  ["owns", "alter, as their owner,"],
  ["creates", "create"],
  ["controls", "use"],
];

export function judgeLogin(topic: string, kind: LoginKind, rights: LoginRights): readonly Finding[] {
  const fix = `Give the bot a role with fewer rights: ${page}`;
  if (has(rights, "superuser"))
    return [fail(topic, `It is a superuser, or can become one: ${formatNames(rights, "superuser")}.`, fix)];
  if (has(rights, "admin"))
    return [
      fail(topic, `It can become a superuser, or reach the server's files, by ${formatNames(rights, "admin")}.`, fix),
    ];
  const hashes = warn(
    topic,
    "It can read the password hashes of all roles.",
    "Grant SELECT by schema, not by pg_read_all_data.",
  );
  return [...judges[kind](topic, rights), ...(has(rights, "reads-passwords") ? [hashes] : [])];
}

const judges = { monitor: judgeMonitor, read: judgeReader, write: judgeWriter };

function judgeMonitor(topic: string, rights: LoginRights): readonly Finding[] {
  const { names } = rights.list("monitors");
  const cancels = names.includes("pg_signal_backend")
    ? "and can cancel those that are not a superuser's"
    : "and can't cancel them without pg_signal_backend";
  return [
    names.includes("pg_read_all_stats")
      ? ok(topic, `It sees all sessions, ${cancels}.`)
      : warn(topic, "It does not see what other roles' sessions do.", "Grant it pg_monitor."),
    ...(has(rights, "writes")
      ? [warn(topic, `It can write to ${formatNames(rights, "writes")}.`, "Revoke that.")]
      : []),
  ];
}

function judgeReader(topic: string, rights: LoginRights): readonly Finding[] {
  const ways = waysToWrite.flatMap(([kind, words]) =>
    has(rights, kind) ? [`It can ${words} ${formatNames(rights, kind)}.`] : [],
  );
  const reads = `It can read ${counted(rights.list("reads").count, "table")}, and write to none.`;
  const revoke = "Revoke EXECUTE from PUBLIC, and grant it to the roles that need it.";
  const definers = `It can call SECURITY DEFINER functions, which run with their owner's rights: ${formatNames(rights, "definers", 50)}.`;
  const dblink = `It can call dblink, whose own connection is not read-only: ${formatNames(rights, "dblink")}.`;
  return [
    ways.length === 0
      ? ok(topic, reads)
      : fail(topic, `It must only read. ${ways.join(" ")}`, "Revoke that from it, from its roles and from PUBLIC."),
    ...(has(rights, "definers") ? [warn(topic, definers, `Check what they return and do. ${revoke}`)] : []),
    ...(has(rights, "dblink") ? [warn(topic, dblink, revoke)] : []),
  ];
}

function judgeWriter(topic: string, rights: LoginRights): readonly Finding[] {
  if (rights.isStandby)
    return [warn(topic, "The server is a standby, which takes no write.", "Use the primary's address.")];
  const [tables, owned] = [rights.list("writes").count, rights.list("owns").count];
  if (tables === 0) return [warn(topic, "It can write to no table.", `Grant it INSERT, UPDATE and DELETE: ${page}`)];
  const ddl = owned === 0 ? "alter or drop none" : `alter or drop ${counted(owned, "object")}`;
  return [ok(topic, `It can write to ${counted(tables, "table")}, and ${ddl}.`)];
}

const has = (rights: LoginRights, kind: RightKind): boolean => rights.list(kind).count > 0;

function formatNames(rights: LoginRights, kind: RightKind, max = 5): string {
  const { count, names } = rights.list(kind);
  const shown = names.slice(0, max);
  return `${shown.join(", ")}${count > shown.length ? ` and ${count - shown.length} more` : ""}`;
}
