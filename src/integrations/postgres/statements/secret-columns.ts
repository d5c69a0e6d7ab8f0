// Finds a literal that is written to a column such as `password`, or under a key such as `smtp_password`.

import type { Node } from "libpg-query";
import { secretCertainty } from "../../../core/secrets/secret-names.ts";
import { redact } from "../../../core/secrets/secrets.ts";
import {
  hasCardNumber,
  isCardColumn,
  isNameColumn,
  isValueColumn,
  namesSecret,
} from "../../../core/sql/secret-columns.ts";
import { isSecretUnderKey } from "../../../core/sql/setting-values.ts";
import type { SqlName } from "../../../core/sql/statements.ts";
import { as, listNodes, nameParts, ofType, relationName, type Visit } from "./tree.ts";
import { isJsonKey, listComparisons, listValueNodes, literalOf } from "./value-flow.ts";

type Assignment = readonly [column: string | undefined, value: Node | undefined];

type FindColumns = (table: SqlName) => readonly string[] | undefined;

export interface KnownTables {
  /** A table's columns in their order, for an INSERT that lists none. */
  readonly findColumns?: FindColumns;
  readonly isWithoutSecrets: (table: SqlName) => boolean;
}

/** What marks the value as a secret: the name of its column, or the key of its row. */
export type WrittenSecret = "column" | "setting";

export function findWrittenSecret(
  visits: readonly Visit[],
  { findColumns, isWithoutSecrets }: KnownTables,
): WrittenSecret | null {
  if (listComparisons(visits).some(([column, text]) => isCardColumn(column) && hasCardNumber(text))) return "column";

  for (const visit of visits) {
    const rows = listWrittenRows(visit, (table) => findCreated(visits, table) ?? findColumns?.(table));
    if (rows.some(hasSecretColumn)) return "column";
    if (rows.length === 0 || isWithoutSecrets(writtenTable(visit))) continue;

    const where = visit.type === "UpdateStmt" ? visit.node.whereClause : undefined;
    const compared = listComparisons((where && listNodes(where)) ?? []);
    if (rows.some((row) => hasSecretSetting(listWritten(row), compared))) return "setting";
  }
  return null;
}

export const insertsByPosition = (visits: readonly Visit[]): boolean =>
  visits.some((visit) => literalOf(visit) !== undefined) &&
  visits.some(
    ({ type, node }) =>
      (type === "InsertStmt" && !node.cols) || (type === "MergeWhenClause" && node.values && !node.targetList),
  );

type ColumnValue = readonly [column: string, text: string];

const listWritten = (row: readonly Assignment[]): readonly ColumnValue[] =>
  row.flatMap(([column = "", value]) => listLiterals(value).map((text) => [column, text] as const));

const hasSecretColumn = (row: readonly Assignment[]): boolean =>
  listWritten(row).some(([column, text]) => isSecret(column, text));

/** In a table of keys and values, the row's key says what its value is. */
function hasSecretSetting(written: readonly ColumnValue[], compared: readonly ColumnValue[]): boolean {
  const keys = [...written, ...compared].filter(([column, text]) => isNameColumn(column) && namesSecret(text));

  // A named query that is refused stops the configuration from loading. So a value that reads hide only in doubt may be written.
  const isRefused = (text: string): boolean =>
    keys.some(([, key]) => isSecretUnderKey(key, text) && isSecret(key, text));
  return written.some(([column, text]) => isValueColumn(column) && isRefused(text));
}

/** A clause of MERGE writes to the table of its statement. */
function writtenTable(visit: Visit): SqlName {
  const { type, node } = visit.type === "MergeWhenClause" ? (visit.parent ?? visit) : visit;
  const isWrite = type === "InsertStmt" || type === "UpdateStmt" || type === "MergeStmt";
  return relationName(isWrite ? node.relation : undefined);
}

/** A pair is a secret if redaction would hide it in `column = 'literal'`, so that all spellings get one answer. */
function isSecret(column: string, literal: string): boolean {
  if (secretCertainty(column) === "never") return isCardColumn(column) && hasCardNumber(literal);
  const text = `SET ${column.replaceAll(/[^\w.-]/g, "_")} = '${literal.replaceAll("'", "''")}'`;
  return redact(text) !== text;
}

function listWrittenRows(visit: Visit, findColumns: FindColumns): readonly (readonly Assignment[])[] {
  const { type, node } = visit;
  const columnsOf = (listed: readonly Node[] | undefined) =>
    listed?.map((column) => as("ResTarget", column)?.name) ?? findColumns(writtenTable(visit)) ?? [];
  switch (type) {
    case "InsertStmt": {
      const columns = columnsOf(node.cols);
      const onConflict = listSet(node.onConflictClause?.targetList);
      return listRows(node.selectStmt).map((row) => [...pair(columns, row), ...onConflict]);
    }
    case "MergeWhenClause":
      return [node.values === undefined ? listSet(node.targetList) : pair(columnsOf(node.targetList), node.values)];
    case "UpdateStmt":
      return [listSet(node.targetList)];
    default:
      return [];
  }
}

const findCreated = (visits: readonly Visit[], { name }: SqlName): readonly string[] | undefined =>
  ofType(visits, "CreateStmt")
    .find(({ node }) => node.relation?.relname === name)
    ?.node.tableElts?.flatMap((element) => as("ColumnDef", element)?.colname ?? []);

function listRows(source: Node | undefined): readonly (readonly (Node | undefined)[])[] {
  const { valuesLists, targetList = [], larg, rarg } = as("SelectStmt", source) ?? {};
  if (larg !== undefined && rarg !== undefined) return [larg, rarg].flatMap((SelectStmt) => listRows({ SelectStmt }));
  return (
    valuesLists?.map((row) => as("List", row)?.items ?? []) ?? [targetList.map((one) => as("ResTarget", one)?.val)]
  );
}

const pair = (columns: readonly (string | undefined)[], values: readonly (Node | undefined)[]): readonly Assignment[] =>
  columns.map((column, index) => [column, values[index]]);

/** In `SET (a, b) = (1, 2)`, each column has the whole row and its own number. */
function listSet(targets: readonly Node[] = []): readonly Assignment[] {
  return targets.map((target) => {
    const { name, val } = as("ResTarget", target) ?? {};
    const { source, colno } = as("MultiAssignRef", val) ?? {};
    return [name, colno === undefined ? val : as("RowExpr", source)?.args?.[colno - 1]];
  });
}

/** A separator, a prefix, or the name of a format. */
const glue = /^(?:.{0,4}|[a-z_-]{1,12}[_-]|base64|escape|sha\d+)$/;

/** Hashing or joining a literal does not take it out of the text. */
function listLiterals(value: Node | undefined): readonly string[] {
  const call = as("FuncCall", value);
  const isHash = /^(?:md5|sha\d+|digest|encode|decode)$/.test(nameParts(call?.funcname).at(-1) ?? "");
  const inner = isHash ? call?.args?.[0] : as("TypeCast", value)?.arg;
  if (inner !== undefined) return listLiterals(inner);
  return listValueNodes(value).flatMap((visit) => {
    const text = literalOf(visit);
    return text === undefined || isJsonKey(visit) || (visit.parent !== null && glue.test(text)) ? [] : text;
  });
}
