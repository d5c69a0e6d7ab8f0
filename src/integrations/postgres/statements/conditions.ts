// Says whether the WHERE of an UPDATE or DELETE may let every row through. It finds slips, and is no bound.

import type { A_Expr, BoolExpr, Node, RangeVar } from "libpg-query";
import { getOwn } from "../../../core/get-own.ts";
import type { SqlWrite } from "../../../core/sql/statements.ts";
import { as, listNodes, nameParts, ofType, type Visit } from "./tree.ts";

/** The rows that a condition holds for. With `unrelated`, something other than the row decides. */
type Rows = "all" | "none" | "some" | "unrelated";

export function everyRow(where: Node | undefined, target: RangeVar | undefined): SqlWrite["everyRow"] {
  if (where === undefined) return "no-where";
  const rows = matchingRows(where, target ?? {});
  if (rows === "all") return "always-true";
  return rows === "unrelated" ? "unrelated-where" : null;
}

function matchingRows(condition: Node, table: RangeVar): Rows {
  if ("BoolExpr" in condition) return combine(condition.BoolExpr, table);
  const test = as("BooleanTest", condition);
  if (test?.arg !== undefined && !test.booltesttype?.endsWith("UNKNOWN")) {
    const rows = matchingRows(test.arg, table);
    return test.booltesttype === "IS_TRUE" || test.booltesttype === "IS_NOT_FALSE" ? rows : negate(rows);
  }
  const known = "A_Expr" in condition ? compare(condition.A_Expr) : truthOf(condition);
  if (known !== null) return known ? "all" : "none";
  if (isInWholeTable(condition, table)) return "all";
  return usesTable(condition, table) ? "some" : "unrelated";
}

function combine({ boolop, args = [] }: BoolExpr, table: RangeVar): Rows {
  const parts = args.map((part) => matchingRows(part, table));
  if (boolop === "NOT_EXPR") return negate(parts[0] ?? "some");
  if (boolop === "OR_EXPR" && hasOpposites(args)) return "all";
  const deciding: readonly Rows[] =
    boolop === "AND_EXPR" ? ["none", "some", "unrelated", "all"] : ["all", "unrelated", "some", "none"];
  return deciding.find((rows) => parts.includes(rows)) ?? "some";
}

function negate(rows: Rows): Rows {
  if (rows === "all") return "none";
  return rows === "none" ? "all" : rows;
}

/** Finds `a IS NULL OR a IS NOT NULL`, and `a <> 1 OR a <> 2`, where AND was meant. */
function hasOpposites(parts: readonly Node[]): boolean {
  const seen = new Map<string, unknown>();
  return parts.some((part) => {
    const [test, unequal] = [as("NullTest", part), as("A_Expr", part)];
    const isUnequal = unequal?.kind === "AEXPR_OP" && nameParts(unequal.name).at(-1) === "<>";
    const column = columnName(isUnequal ? unequal.lexpr : test?.arg);
    const value = isUnequal ? constant(unequal.rexpr) : test?.nulltesttype;
    if (column === null || value === undefined) return false;
    const key = `${isUnequal} ${column}`;
    if (!seen.has(key)) seen.set(key, value);
    return seen.get(key) !== value;
  });
}

/** The signs of left minus right for which each holds. */
const signs: Readonly<Record<string, readonly number[]>> = {
  "=": [0],
  "<>": [-1, 1],
  "<": [-1],
  "<=": [-1, 0],
  ">": [1],
  ">=": [0, 1],
};

function compare({ kind, name, lexpr, rexpr }: A_Expr): boolean | null {
  const operator = nameParts(name).at(-1) ?? "";
  const [left, right] = [constant(lexpr), constant(rexpr)];
  if (operator === "~~" || operator === "~~*") return typeof right === "string" && /^%+$/.test(right) ? true : null;
  const holdsFor = getOwn(signs, kind === "AEXPR_DISTINCT" ? "<>" : operator);
  if (holdsFor === undefined || !["AEXPR_OP", "AEXPR_DISTINCT", "AEXPR_NOT_DISTINCT"].includes(kind ?? "")) return null;
  if (columnName(lexpr) !== null && columnName(lexpr) === columnName(rexpr)) return holdsFor.includes(0);
  if (left === undefined || right === undefined || typeof left !== typeof right) return null;
  return holdsFor.includes(Number(left > right) - Number(left < right));
}

function truthOf(node: Node): boolean | null {
  const value = constant(as("TypeCast", node)?.arg ?? node);
  if (value === undefined) return null;
  return ["true", "t", "yes", "y", "on", "1"].includes(String(value).toLowerCase()) || (value === false ? false : null);
}

/** The library leaves out a value that is 0 or false. */
function constant(node: Node | undefined): string | number | boolean | undefined {
  const { ival, fval, sval, boolval } = as("A_Const", node) ?? {};
  if (ival !== undefined || fval !== undefined) return Number(ival?.ival ?? fval?.fval ?? 0);
  if (boolval !== undefined) return boolval.boolval ?? false;
  return sval === undefined ? undefined : (sval.sval ?? "");
}

function columnName(node: Node | undefined): string | null {
  const column = as("ColumnRef", node);
  return column === undefined ? null : nameParts(column.fields).join(".");
}

const isSameTable = (one: RangeVar | undefined, other: RangeVar): boolean =>
  one?.relname === other.relname && one?.schemaname === other.schemaname;

const visibleName = (table: RangeVar | undefined): string => table?.alias?.aliasname ?? table?.relname ?? "";

/** Finds `id IN (SELECT id FROM the_same_table)`, where the inner WHERE or LIMIT was left out. */
function isInWholeTable(condition: Node, table: RangeVar): boolean {
  const { subLinkType, testexpr, operName, subselect } = as("SubLink", condition) ?? {};
  const { targetList = [], fromClause = [], ...clauses } = as("SelectStmt", subselect) ?? {};
  const isWhole = Object.keys(clauses).every((key) => ["op", "limitOption", "sortClause"].includes(key));
  const [outer, inner] = [testexpr, as("ResTarget", targetList[0])?.val].map((n) => columnName(n)?.split(".").at(-1));
  const isIn = subLinkType === "ANY_SUBLINK" && operName === undefined && outer !== undefined && outer === inner;
  return isIn && isWhole && fromClause.length === 1 && isSameTable(as("RangeVar", fromClause[0]), table);
}

/**
 * A column without a table is taken for the target's, since only the catalog knows better.
 * In a subquery that reads the same table, it is the subquery's.
 */
function usesTable(condition: Node, table: RangeVar): boolean {
  return ofType(listNodes(condition) ?? [], "ColumnRef").some((column) => {
    const [parts, name] = [nameParts(column.node.fields), visibleName(table)];
    if (column.node.fields?.length === 1)
      return parts.length === 1 && !isInQueryOn(column, (inner) => isSameTable(inner, table));
    return parts.includes(name) && !isInQueryOn(column, (inner) => visibleName(inner) === name);
  });
}

function isInQueryOn({ parent }: Visit, test: (table: RangeVar | undefined) => boolean): boolean {
  if (parent === null) return false;
  const from = parent.type === "SelectStmt" ? (parent.node.fromClause ?? []) : [];
  return from.some((item) => test(as("RangeVar", item))) || isInQueryOn(parent, test);
}
