// Says what a new column, or a column's new type, does to the rows of its table.

import type { TableWork } from "../../../../core/sql/preview.ts";
import { functionNames } from "../../statements/names.ts";
import type { AlterTableCmd, ColumnDef, Node, TypeName } from "../../statements/nodes.ts";
import { as, listNodes, nameParts } from "../../statements/tree.ts";
import { select } from "../catalog.ts";
import { addLock, findColumn, findType, listKeys, type Script } from "./script.ts";
import type { Table } from "./tables.ts";
import { type Cast, type ColumnType, findLoss, findRewrite } from "./type-change.ts";

/** `table` is null if the catalog does not have it under this name. */
export interface Altered {
  readonly name: string;
  readonly table: Table | null;
}

export async function changeType(
  script: Script,
  { name, table }: Altered,
  command: AlterTableCmd,
): Promise<TableWork | null> {
  const { typeName, raw_default: using, collClause } = as("ColumnDef", command.def) ?? {};
  const column = findColumn(script, table, command.name);
  const from = script.unsure.has("columns") ? null : (column?.type ?? null);
  const to = await findType(script, typeName);
  const written = listWrittenCasts(using, command.name);
  const casts = from && written && (await toCasts(script, { from, to }, written));
  const unknownLoss = written === null ? "replaces its values by those of USING" : "may change values";
  const loss = casts === null ? unknownLoss : (casts.map(findLoss).find((one) => one !== null) ?? null);
  const change = `${name}.${command.name}${from === null ? "" : ` from ${from.text}`} to ${to.text}`;
  script.found.typeChanges.push({ change, loss });
  if (table !== null) table.columns = table.columns.map((one) => (one === column ? { ...one, type: to } : one));
  // The server drops the column's foreign keys, and adds them again.
  for (const { other, columns } of listKeys(script, table))
    if (columns.includes(column?.number ?? 0)) addLock(script, other, "ACCESS EXCLUSIVE");
  if (casts === null) return written === null ? "rewrite" : "may-rewrite";
  const rewrites = casts.map((cast) => findRewrite(cast, script.timeZone));
  if (rewrites.some((one) => one !== null)) return rewrites.includes("rewrite") ? "rewrite" : "may-rewrite";
  const keepsOrder = from?.id === to.id || /^(text|varchar){2}$/.test(`${from?.name}${to.name}`);
  const keepsIndexes = keepsOrder && collClause === undefined && table?.kind !== "p";
  return column?.isChecked || (column?.isIndexed && !keepsIndexes) ? "may-scan" : null;
}

/** Null if USING is more than casts of the column itself. */
function listWrittenCasts(using: Node | undefined, column: string | undefined): readonly TypeName[] | null {
  if (using === undefined || nameParts(as("ColumnRef", using)?.fields).at(-1) === column) return [];
  const { arg, typeName } = as("TypeCast", using) ?? {};
  const inner = typeName && listWrittenCasts(arg, column);
  return inner && typeName ? [...inner, typeName] : null;
}

async function toCasts(script: Script, { from, to }: Record<"from" | "to", ColumnType>, written: readonly TypeName[]) {
  const casts: Cast[] = [];
  const last = () => casts.at(-1)?.to ?? from;
  for (const type of written) casts.push({ from: last(), to: await findType(script, type), isExplicit: true });
  return casts.at(-1)?.to.text === to.text ? casts : [...casts, { from: last(), to, isExplicit: false }];
}

export async function addColumn(script: Script, { table }: Altered, column: ColumnDef): Promise<TableWork | null> {
  const type = await findType(script, column.typeName);
  if (table !== null) table.columns = [...table.columns, { name: column.colname ?? "", type }];
  const constraints = (column.constraints ?? []).flatMap((node) => as("Constraint", node) ?? []);
  const find = (kind: string) => constraints.find(({ contype }) => contype === `CONSTR_${kind}`);
  const isSerial = /^(small|big)?serial[248]?$/.test(type.text);
  if (isSerial || find("IDENTITY") || find("GENERATED")?.generated_kind === "s") return "rewrite";
  const value = find("DEFAULT")?.raw_expr;
  const ofDefault = value === undefined ? null : await findDefaultWork(script, value);
  if (ofDefault !== null) return ofDefault;
  if (!type.isArray && (type.name === "domain" || type.name === "other")) return "may-rewrite";
  return ["CHECK", "UNIQUE", "PRIMARY", value === undefined ? "NOTNULL" : "FOREIGN"].some(find) ? "scan" : null;
}

/** The planner may replace a function in SQL by its body, which need not be volatile. */
const volatilityQuery = `
SELECT bool_and(provolatile = 'v' AND lanname <> 'sql') AS "isVolatile", bool_and(provolatile <> 'v') AS "isStable"
FROM unnest($1::name[]) name LEFT JOIN pg_proc ON proname = name LEFT JOIN pg_language l ON l.oid = prolang GROUP BY name`;

/** A volatile default is computed for each row. Any other is stored once. */
async function findDefaultWork({ session }: Script, value: Node): Promise<TableWork | null> {
  const names = (listNodes(value) ?? []).flatMap(functionNames).map(({ name }) => name);
  if (names.length === 0) return null;
  const found = await select<Record<"isVolatile" | "isStable", boolean | null>>(session, volatilityQuery, names);
  if (found.some(({ isVolatile }) => isVolatile)) return "rewrite";
  return found.every(({ isStable }) => isStable) ? null : "may-rewrite";
}
