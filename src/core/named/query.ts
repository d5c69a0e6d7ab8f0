// Defines a named query of the configuration. Its placeholders become `$1`, `$2` and so on, never their values.

import { type Refusal, refuse, refuseValue } from "../refusal.ts";
import type { SqlKind } from "../sql/input.ts";
import { formatList } from "../text/format-list.ts";
import { nearest } from "../text/nearest.ts";
import { fillWord, listPlaceholders } from "./command.ts";
import { formatNamedUsage, type NamedEntry } from "./values.ts";

export interface NamedQuery extends NamedEntry {
  readonly description: string;
  readonly databases: readonly string[];
  /** With its placeholders. */
  readonly sql: string;
  /** As declared, so that rules can be asked without the parser. SQL of another kind is refused. */
  readonly kind: SqlKind;
  readonly maxRows?: number;
  readonly timeoutMs?: number;
  /** It runs as the database's owner. */
  readonly asOwner?: boolean;
  /** It means only the rows that row security shows. */
  readonly loginView?: boolean;
  /** A digest of all that decides what runs. The approval of a run or a schedule holds for this version. */
  readonly version: string;
}

/** Returns the text that is sent, and the names of its `$1`, `$2` and so on. */
export function numberPlaceholders(sql: string): { readonly text: string; readonly parameters: readonly string[] } {
  const parameters = [...new Set(listPlaceholders(sql).map(({ name }) => name))];
  const numbers = new Map(parameters.map((name, index) => [name, `$${index + 1}`]));
  return { text: fillWord(sql, numbers).trimEnd(), parameters };
}

const maxListed = 10;

/** Without a database, any entry of that name is found. */
export function findQuery(all: readonly NamedQuery[], typed: string, database?: string): NamedQuery | Refusal {
  const entry = all.find(({ name }) => name === typed.toLowerCase());
  if (entry !== undefined && (database === undefined || entry.databases.includes(database))) return entry;
  const choices = database === undefined ? "All named queries: `/ops help sql`" : formatQueries(all, database, typed);
  if (entry === undefined) return refuseValue(typed, `There is no named query “${typed}”.`, choices);
  const hint = `It is for ${formatList(entry.databases, maxListed)}.\n${choices}`;
  return refuse("bad-argument", `${entry.name} is not for database ${database}.`, hint);
}

/** Lists the queries of a database, or only those whose names are near `typed`. */
export function formatQueries(all: readonly NamedQuery[], database: string, typed?: string): string {
  const fitting = all.filter(({ databases }) => databases.includes(database));
  const names = fitting.map(({ name }) => name);
  const near = typed === undefined ? [] : nearest(typed, names);
  const listed = fitting.filter(({ name }) => near.length === 0 || near.includes(name)).slice(0, maxListed);
  return [
    ...listed.map((entry) => `\`/ops sql ${database} ${formatNamedUsage(entry)}\` ${entry.description}`),
    ...(listed.length < fitting.length ? ["All named queries: `/ops help sql`"] : []),
    `SQL of your own goes after --: \`/ops sql ${database} -- SELECT now()\``,
  ].join("\n");
}
