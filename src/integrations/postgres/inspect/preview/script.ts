// Follows the schema through a script: the catalog, and what the statements so far have changed in it.

import type { SqlPreview, TableWork } from "../../../../core/sql/preview.ts";
import { quoteName } from "../../../../core/sql/quote-name.ts";
import type { SqlLock, SqlLockMode, SqlName } from "../../../../core/sql/statements.ts";
import type { Session } from "../../port.ts";
import { QueryError } from "../../query-error.ts";
import { setLocal } from "../../session/set-local.ts";
import { lock } from "../../statements/locks.ts";
import type { TypeName } from "../../statements/nodes.ts";
import { as, nameParts } from "../../statements/tree.ts";
import { select } from "../catalog.ts";
import { type Column, readTables, type Table, typeJson } from "./tables.ts";
import type { ColumnType } from "./type-change.ts";

export interface Script {
  readonly session: Session;
  readonly path: readonly string[];
  readonly owner: string | undefined;
  readonly asOwner: boolean;
  readonly timeZone: string;
  /** By `nameKey`. `new` holds no row from before the script; `unknown` may. */
  readonly tables: Map<string, Table | "new" | "unknown" | null>;
  /** Every name in the DDL so far. Any of them may exist by now. */
  readonly words: Set<string>;
  /** By `objectKey`. */
  readonly dropped: Set<string>;
  /** The types that it has created or renamed, by their name alone. */
  readonly types: Map<string, "enum" | "other">;
  readonly enumValues: { readonly type: string; readonly value: string }[];
  /** What the catalog no longer tells. Nothing is refused because of it. */
  readonly unsure: Set<"names" | "columns" | "rights" | "dependents">;
  readonly found: Findings;
}

interface Findings {
  readonly typeChanges: NonNullable<SqlPreview["typeChanges"]>[number][];
  /** The keys of the objects that the statements drop by name. */
  readonly namedDrops: string[];
  readonly cascade: string[];
  readonly lostData: string[];
  readonly work: { readonly table: string; readonly kind: TableWork }[];
  readonly locks: (Pick<SqlLock, "blocks" | "effect"> & { readonly table: string })[];
  isCascadeUnsure: boolean;
}

/** Why a statement is sure to fail. `why` completes “The statement at line 3 would fail:”. */
export interface Failure {
  readonly why: string;
  readonly hint: string;
  readonly isAboutRights?: true;
}

export const nameKey = (schema: string, name: string): string => JSON.stringify([schema, name]);
export const objectKey = (catalog: string, id: string, column = 0): string => `${catalog} ${id} ${column}`;
export const quoteQualified = (parts: readonly string[]): string => parts.map(quoteName).join(".");

export async function lookUp(script: Script, { schema, name }: SqlName) {
  const { session, path, owner, tables, dropped } = script;
  const searched = schema === null ? path : [schema];
  const schemas = searched.filter((one) => !tables.has(nameKey(one, name)));
  const read = schemas.length === 0 ? [] : await readTables(session, { name, schemas, owner });
  for (const one of schemas) tables.set(nameKey(one, name), read.find((table) => table.schema === one) ?? null);
  for (const one of searched) {
    const table = tables.get(nameKey(one, name)) ?? null;
    if (typeof table === "string" || (table !== null && !dropped.has(objectKey("pg_class", table.id))))
      return { schema: one, table };
  }
  return null;
}

/** Null unless it existed before the script. */
export async function findTable(script: Script, name: SqlName): Promise<Table | null> {
  const table = (await lookUp(script, name))?.table;
  return typeof table === "object" ? table : null;
}

/** By the script. */
export async function isCreated(script: Script, name: SqlName): Promise<boolean> {
  return typeof (await lookUp(script, name))?.table === "string";
}

export function listColumns({ dropped }: Script, table: Table | null): readonly Column[] {
  return table?.columns.filter(({ number }) => !dropped.has(objectKey("pg_class", table.id, number))) ?? [];
}

export const findColumn = (script: Script, table: Table | null, name: string | undefined): Column | undefined =>
  listColumns(script, table).find((column) => column.name === name);

export const listKeys = ({ dropped }: Script, table: Table | null): Table["keys"] =>
  table?.keys.filter(({ id }) => !dropped.has(objectKey("pg_constraint", id))) ?? [];

export function addLock({ found }: Script, table: string, mode: SqlLockMode): void {
  found.locks.push({ table, ...lock(null, mode) });
}

/** Returns null if the server refuses. The settings and locks of `work` end with it. */
export async function attempt<T>({ session }: Script, work: () => Promise<T>): Promise<T | null> {
  await session.query("SAVEPOINT attempt");
  const result = await work().catch((error: unknown) => {
    if (error instanceof QueryError && error.kind === "server") return null;
    throw error;
  });
  await session.query("ROLLBACK TO attempt");
  return result;
}

/** Asks a built-in function such as `to_regtype($1)` for an id, with the `search_path` of the statements. */
export function resolveId(script: Script, call: string, values: readonly string[]): Promise<string | null> {
  const { session, path } = script;
  return attempt(script, async () => {
    await setLocal(session, { search_path: path.map(quoteName).join() });
    return (await session.query(`SELECT pg_catalog.${call}::pg_catalog.oid`, { values })).rows[0]?.[0] ?? null;
  });
}

export const formatTypeName = (type: TypeName | undefined): string =>
  quoteQualified(nameParts(type?.names)) + (type?.arrayBounds === undefined ? "" : "[]");

/** A type that the catalog lacks has no id. */
export async function findType(script: Script, typeName: TypeName | undefined): Promise<ColumnType> {
  const word = nameParts(typeName?.names).at(-1) ?? "";
  const own = script.types.get(word);
  const id = own === undefined ? await resolveId(script, "to_regtype($1)", [formatTypeName(typeName)]) : null;
  const query = `SELECT ${typeJson("($1::oid[])[1]", "-1")} AS type`;
  const type = id === null ? null : (await select<Pick<Column, "type">>(script.session, query, [id]))[0]?.type;
  const isArray = typeName?.arrayBounds !== undefined;
  if (!type) return { id: null, name: own ?? "", text: word + (isArray ? "[]" : ""), isArray, sameBytesAs: [] };
  const limits = (typeName?.typmods ?? []).map((node) => as("A_Const", node)?.ival);
  if (limits.length === 0) return type;
  const isPlain = type.name !== "interval" && !limits.includes(undefined);
  const shown = isPlain ? limits.map((limit) => limit?.ival ?? 0).join() : "…";
  const text = type.text.replace(/^bpchar/, "character").replace(/^"bit"/, "bit");
  return { ...type, text: text.replace(/(?= with|\[\]$|$)/, `(${shown})`) };
}
