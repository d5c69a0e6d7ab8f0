// Turns `sql DATABASE NAME KEY=VALUE…` into the SQL that the configuration names, and asks for missing values.

import { usagePart } from "../../../core/hint.ts";
import { findQuery, formatQueries, type NamedQuery, numberPlaceholders } from "../../../core/named/query.ts";
import { formatNamedUsage, readNamedValues } from "../../../core/named/values.ts";
import type { Database } from "../../../core/ports/databases.ts";
import { isRefusal, type Refusal, refuse, withHint } from "../../../core/refusal.ts";
import { formatValues } from "../../../core/sql/bound-values.ts";
import type { OwnForm } from "../../../core/verbs/action.ts";
import { checkNothingHidden } from "../../../core/verbs/command-checks.ts";
import type { KeyValue } from "../../../core/verbs/key-values.ts";
import { reasonField, valueFields } from "../../runbooks/parameter-fields.ts";
import type { WantedSql } from "./input.ts";
import { checkQuery } from "./named-check.ts";
import type { ResultFlags } from "./result-flags.ts";
import { freeSql, type SqlSource } from "./text.ts";

interface SqlArgs extends ResultFlags {
  readonly database: string;
  readonly query: string | undefined;
  readonly values: readonly KeyValue[] | undefined;
  readonly statement: string | undefined;
  readonly script: string | undefined;
  readonly maxRows: number | undefined;
  readonly batch?: number | undefined;
  readonly timeout: number | undefined;
  readonly asOwner?: boolean | undefined;
  readonly loginView?: boolean | undefined;
}

/** Free SQL has the limits that were typed, and a named query those of its entry. */
export async function chooseSql(
  all: readonly NamedQuery[],
  database: Pick<Database, "entry" | "readStatements">,
  args: SqlArgs,
): Promise<WantedSql | Refusal> {
  const { name } = database.entry;
  const { rows, write, json, asOwner, loginView } = args;
  const flags = { rows, write, json, asOwner, loginView };
  const inBatches = args.batch !== undefined && { batch: args.batch, isLong: true };
  const free = freeSql(name, args);
  if (!isRefusal(free)) {
    if ((args.query ?? args.values) === undefined)
      return { source: free, maxRows: args.maxRows, timeoutMs: args.timeout, ...flags, ...inBatches };
    const hint = `For a named query leave out the SQL.\n${formatQueries(all, name)}`;
    return refuse("bad-argument", "A name or KEY=VALUE can't go with SQL of your own.", hint);
  }
  const hasQueries = all.some(({ databases }) => databases.includes(name));
  if (args.query === undefined) return hasQueries ? withHint(formatQueries(all, name), free) : free;
  const query = findQuery(all, args.query, name);
  if (isRefusal(query)) return query;
  const why = await checkQuery(query, database.entry, database);
  if (why !== null)
    return refuse("sql-refused", `${query.name} can't run. ${why}`, "Admin: correct its entry in namedQueries.");
  const source = checkNoLimits(query, args) ?? bindValues(query, name, args.values ?? []);
  if (isRefusal(source)) return source;
  const { maxRows, timeoutMs } = query;
  return {
    source,
    maxRows,
    timeoutMs,
    write: query.kind === "write",
    json,
    asOwner: query.asOwner,
    loginView: query.loginView,
  };
}

/** A rule that permits a name would otherwise permit more than its entry says. */
function checkNoLimits(
  { name }: NamedQuery,
  { maxRows, rows, timeout, write, batch, asOwner, loginView }: SqlArgs,
): Refusal | null {
  if (asOwner) return refuse("bad-argument", `The configuration fixes the role of ${name}.`, "Leave out --as-owner.");
  if (loginView)
    return refuse("bad-argument", `The configuration fixes which rows ${name} sees.`, "Leave out --login-view.");
  const given = {
    "--max-rows": maxRows,
    "--rows": rows,
    "--batch": batch,
    "--timeout": timeout,
    "--write": write || undefined,
  };
  const [flag] = Object.entries(given).find(([, value]) => value !== undefined) ?? [];
  if (flag === undefined) return null;
  return refuse("bad-argument", `The configuration fixes the limits of ${name}.`, `Leave out ${flag}.`);
}

function bindValues(query: NamedQuery, database: string, pairs: readonly KeyValue[]): SqlSource | Refusal {
  const read = readNamedValues(query, pairs, usagePart(`sql ${database} ${formatNamedUsage(query)}`));
  if (isRefusal(read)) return withHintForSql(read);
  const { text, parameters } = numberPlaceholders(query.sql);
  const values = parameters.map((name) => read.get(name) ?? null);
  const asPairs = [...read].map(([name, value]) => `${name}=${value}`);
  const hidden = checkNothingHidden([...formatValues({ parameters, values }), ...asPairs], "values");
  const { name, description, version } = query;
  return hidden === null ? { text, name, description, version, parameters, values } : withHintForSql(hidden);
}

/** The usual hint speaks of a container's variables. */
function withHintForSql(refusal: Refusal): Refusal {
  const hint = "Find the row by another column. If it is a real credential, rotate it.";
  return refusal.code === "contains-credential" ? refuse(refusal.code, refusal.message, hint) : refusal;
}

/** null without a name: the form that every verb has then offers the names. */
export function buildValuesForm(
  all: readonly NamedQuery[],
  { database, query: typed, values = [] }: SqlArgs,
  reason: string | null | undefined,
): OwnForm | null {
  const query = all.find(({ name }) => name === typed?.toLowerCase());
  if (query === undefined) return null;
  return {
    title: "Run a named query",
    intro: `${query.name} in database ${database}: ${query.description}`,
    text: `sql ${database} ${query.name}`,
    fields: [...valueFields(query.parameters, values), reasonField(reason)],
  };
}
