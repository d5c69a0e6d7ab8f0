// Reads the catalog: what a name stands for, and what a relation or a function is.

import { tryJson } from "../../../core/json/read-json.ts";
import type { SqlName } from "../../../core/sql/statements.ts";
import type { Session } from "../port.ts";
import { QueryError } from "../query-error.ts";
import { namesQuery } from "./queries.ts";

/** Ids are oids, as text. The letters are those of PostgreSQL's “System Catalogs”. */
export interface Relation {
  readonly id: string;
  readonly name: string;
  /** `r` table, `p` partitioned table, `v` view, `m` materialized view, `f` foreign table. */
  readonly kind: string;
  readonly rowType: string;
  readonly hasRowSecurity: boolean;
  readonly children: readonly string[];
  readonly generated: readonly string[];
  /** Null stands for an expression. */
  readonly partitionKey: readonly (string | null)[];
  readonly triggers: readonly Trigger[];
  readonly keys: readonly ForeignKey[];
  readonly rules: readonly { readonly name: string; readonly event: string; readonly definition: string }[];
  readonly parts: readonly Part[];
  /** Of a view: the columns of other relations that its own may stand for. */
  readonly origins?: readonly { readonly column: string; readonly table: string; readonly origin: string }[];
}

export interface Trigger {
  readonly name: string;
  readonly type: number;
  readonly isDeferred: boolean;
  readonly function: string;
  readonly language: string;
  /** Empty if it is long. */
  readonly source: string;
  /** Each ends with `\000`. */
  readonly arguments: string;
  /** Of `UPDATE OF`. */
  readonly columns: readonly string[];
  /** Its own, and those of its `WHEN`. */
  readonly functions: readonly string[];
  readonly definition: string;
}

export interface ForeignKey {
  readonly table: string;
  /** `c` cascade, `n` set null, `d` set default. */
  readonly onDelete: string;
  readonly onUpdate: string;
  /** NOT ENFORCED, since PostgreSQL 18. */
  readonly isUnenforced?: boolean;
  readonly columns: readonly string[];
  readonly referenced: readonly string[];
}

/** A part of a relation that holds expressions. `definition` has the types of its columns, and its partition key. */
export interface Part {
  readonly kind: "definition" | "default" | "check" | "index" | "statistics" | "policy" | "query";
  readonly column: string | null;
  readonly definition: string;
  readonly types: readonly string[];
  readonly relations: readonly string[];
  readonly functions: readonly string[];
}

export interface CatalogFunction {
  readonly id: string;
  readonly name: string;
  readonly fullName: string;
  readonly volatility: "i" | "s" | "v";
  readonly isDefiner: boolean;
  readonly isAggregate: boolean;
  readonly isBuiltIn: boolean;
  readonly isCompiled: boolean;
  /** It came with an extension, or the server made it for a type. */
  readonly isInstalled: boolean;
  readonly definition: string;
}

/** Room for a table with several thousand partitions. */
const limits = { maxRows: 20_000, maxBytes: 16 * 1024 * 1024 };

/** Each of `lists` is one parameter. */
export async function select<T>(session: Session, query: string, ...lists: Iterable<string>[]): Promise<readonly T[]> {
  const quote = (item: string) => `"${item.replaceAll(/["\\]/g, "\\$&")}"`;
  const values = lists.map((items) => `{${[...new Set(items)].map(quote).join()}}`);
  const { rows } = await session.query(`SELECT to_json(answer) FROM (${query}) answer`, { values, ...limits });
  return rows.map(([text]) => {
    const row = tryJson(text ?? "");
    if (row === undefined) throw new QueryError("too-large");
    return row as T;
  });
}

type NameKind = "relation" | "function" | "field" | "operator" | "type";

/** The ids that a name may stand for, in the order of `search_path`. */
export type FindIds = (kind: NameKind, name: SqlName) => readonly string[];

export async function lookUpNames(
  session: Session,
  path: readonly string[],
  names: readonly SqlName[],
): Promise<FindIds> {
  const schemas = [...path, ...names.flatMap(({ schema }) => schema ?? [])];
  const words = names.map(({ name }) => name);
  const found = await select<SqlName & { kind: NameKind; id: string }>(session, namesQuery, words, schemas);
  const byName = Map.groupBy(found, ({ kind, schema, name }) => JSON.stringify([kind, schema, name]));
  return (kind, { schema, name }) =>
    (schema === null ? path : [schema])
      .flatMap((one) => byName.get(JSON.stringify([kind, one, name])) ?? [])
      .map(({ id }) => id);
}
