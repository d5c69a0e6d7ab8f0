// Finds the functions, operators and types that a node names, so that the catalog can be asked about them.

import type { SqlName } from "../../../core/sql/statements.ts";
import { type NodeType, nameParts, toName, type Visit } from "./tree.ts";

/** Syntax since PostgreSQL 16 or 17. An older server calls a function of that name, which may be anybody's. */
const newerSyntax: Readonly<Partial<Record<NodeType, string>>> = {
  JsonArrayAgg: "json_arrayagg",
  JsonArrayConstructor: "json_array",
  JsonObjectAgg: "json_objectagg",
  JsonObjectConstructor: "json_object",
  JsonParseExpr: "json",
  JsonScalarExpr: "json_scalar",
  JsonSerializeExpr: "json_serialize",
  MergeSupportFunc: "merge_action",
};

const unqualified = (...names: readonly string[]): readonly SqlName[] => names.map((name) => ({ schema: null, name }));

export function functionNames({ type, node }: Visit): readonly SqlName[] {
  if (type === "FuncCall" || type === "CreateTrigStmt" || type === "CreateEventTrigStmt")
    return [toName(nameParts(node.funcname))];
  if (type === "RangeTableSample") return [toName(nameParts(node.method))];
  if (type === "JsonFuncExpr") return unqualified((node.op ?? "").replace("_OP", "").toLowerCase());
  const name = newerSyntax[type];
  return name === undefined ? [] : unqualified(name);
}

/** `(pid).pg_cancel_backend` and `t.pg_cancel_backend` are calls without parentheses. */
export function fieldNames({ type, node }: Visit): readonly string[] {
  if (type === "A_Indirection") return nameParts(node.indirection);
  return type === "ColumnRef" ? nameParts(node.fields?.slice(1).slice(-1)) : [];
}

/** Also those that a keyword stands for. */
export function operatorNames({ type, node }: Visit): readonly SqlName[] {
  switch (type) {
    case "A_Expr":
      if (node.kind?.startsWith("AEXPR_NOT_BETWEEN")) return unqualified("<", ">");
      return node.kind?.startsWith("AEXPR_BETWEEN") ? unqualified(">=", "<=") : [toName(nameParts(node.name))];
    case "SubLink":
      if (node.operName !== undefined) return [toName(nameParts(node.operName))];
      return node.testexpr === undefined ? [] : unqualified("=");
    case "SortBy":
      return node.useOp === undefined ? [] : [toName(nameParts(node.useOp))];
    case "JoinExpr":
      return node.isNatural || node.usingClause !== undefined ? unqualified("=") : [];
    case "CaseExpr":
      return node.arg === undefined ? [] : unqualified("=");
    default:
      return [];
  }
}

export const typeNames = ({ type, node }: Visit): readonly SqlName[] =>
  type === "TypeName" && !node.pct_type ? [toName(nameParts(node.names))] : [];
