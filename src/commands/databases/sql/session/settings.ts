// Decides about each SET of a script: it holds for the transaction, it changes nothing, or it is refused.

import type { DatabaseEntry } from "../../../../core/config/databases.ts";
import { getOwn } from "../../../../core/get-own.ts";
import { type Refusal, refuse } from "../../../../core/refusal.ts";
import type { SqlSet } from "../../../../core/sql/frame.ts";
import { runsAsOwner, type SqlSession } from "../../../../core/sql/session.ts";
import type { SqlStatement } from "../../../../core/sql/statements.ts";
import { formatList } from "../../../../core/text/format-list.ts";
import { visible } from "../../../../core/text/visible.ts";

type Values = Readonly<Record<string, RegExp>>;

const onOrOff = /^(on|off|true|false|0|1)$/i;

/** What pg_dump writes. None lifts a guard: with `row_security` off, a query fails where a policy would hide rows. */
const harmless: Values = {
  check_function_bodies: onOrOff,
  escape_string_warning: onOrOff,
  row_security: onOrOff,
  xmloption: /^(content|document)$/i,
  default_tablespace: /^$/,
  default_table_access_method: /^heap$/,
  search_path: /^$/,
};

/** The bot keeps its own values, with the same result. So no script can hide a warning. */
const withoutEffect: Values = {
  client_encoding: /^(utf-?8|unicode)$/i,
  standard_conforming_strings: /^(on|true|1)$/i,
  default_with_oids: /^(off|false|0)$/i,
  client_min_messages: /^(debug[1-5]?|log|info|notice|warning|error)$/i,
  idle_in_transaction_session_timeout: /^0$/,
  transaction_timeout: /^0$/,
};

/** The limits are compared with the configuration's, and the others with the database's values. */
const checkedLater = ["lock_timeout", "statement_timeout", "timezone", "search_path"];

export const setValue = ({ values }: SqlSet): string | undefined =>
  values.length === 0 ? undefined : values.join(", ");

const isIn = (table: Values, { name, values }: SqlSet): boolean =>
  Object.hasOwn(table, name) && values.every((value) => getOwn(table, name)?.test(value));

export function chooseSettings(
  entry: DatabaseEntry,
  statements: readonly SqlStatement[],
  session: SqlSession,
): Pick<SqlSession, "settings"> | Refusal {
  const listed = (entry.settings ?? []).map((name) => name.toLowerCase());
  const chosen = new Map<string, string>();
  for (const set of statements[0]?.frame?.sets ?? []) {
    const { name, place } = set;
    const value = setValue(set);
    if (place === "after" && value === undefined) continue;
    if (listed.includes(name) || isIn(harmless, set)) {
      if (set.values.length > 1) return refuseSet(set, "it takes one value", "Put the whole value in quotes.");
      // pg_dump sets these before its first table, which may follow types and functions.
      const mayComeLate = name.startsWith("default_") && !listed.includes(name);
      if (place !== "before" && value !== chosen.get(name) && !mayComeLate) return refuseChange(set);
      if (value === undefined) chosen.delete(name);
      else chosen.set(name, value);
      continue;
    }
    const isOwner = name === "role" && value === entry.owner && statements.every((one) => runsAsOwner(one, session));
    if (!isOwner && !isIn(withoutEffect, set) && !checkedLater.includes(name)) return refuseUnlisted(set, entry);
  }
  return chosen.size === 0 ? {} : { settings: Object.fromEntries(chosen) };
}

function refuseUnlisted(set: SqlSet, { name, owner, settings = [] }: DatabaseEntry): Refusal {
  if (set.name === "role" || set.name === "session_authorization") {
    const ddl = owner === undefined ? "Admin: to run DDL as a role, set “owner”." : `DDL runs as ${owner}.`;
    return refuseSet(set, "the configuration chooses the role", `Leave it out. ${ddl}`);
  }
  const allowed = settings.length === 0 ? "" : ` You can set ${formatList(settings)}.`;
  const hint = `Leave it out.${allowed} Admin: “settings” takes the application's settings, and those for tuning.`;
  return refuseSet(set, `the configuration of database ${name} does not list it`, hint);
}

export const refuseChange = (set: SqlSet): Refusal =>
  refuseSet(
    set,
    "a setting has one value for the whole request",
    "Set it once, before the first statement. For another value, send another request.",
  );

export function refuseSet({ name, values, line }: SqlSet, why: string, hint: string): Refusal {
  const what = `${values.length === 0 ? "RESET" : "SET"} ${visible(name.slice(0, 80))}`;
  return refuse("sql-refused", `${what} is refused at line ${line}: ${why}.`, hint);
}
