// Finds what a statement returns, and which parts of an expression can end up in its value.

import type { Node, ResTarget } from "libpg-query";
import type { SqlContext } from "../../../core/sql/statements.ts";
import { parse } from "./library.ts";
import { as, listNodes, nameParts, ofType, type Visit } from "./tree.ts";

/** Of all statements; none if the text can't be read. The parser must be loaded. */
export function readNodes(text: string): readonly Visit[] {
  const parsed = parse(text);
  return "message" in parsed ? [] : parsed.flatMap(({ stmt }) => (stmt && listNodes(stmt)) ?? []);
}

/** The list of a SELECT, or of RETURNING. */
export function listOutputs({ type, node }: Visit): readonly ResTarget[] {
  const list = type === "SelectStmt" ? node.targetList : "returningClause" in node ? node.returningClause?.exprs : [];
  return (list ?? []).flatMap((item) => as("ResTarget", item) ?? []);
}

const choosingFields = ["whereClause", "fromClause", "sortClause", "havingClause", "agg_filter", "agg_order", "over"];

/** Leaves out what only chooses among values, such as a condition. */
export function listValueNodes(value: Node | undefined): readonly Visit[] {
  const kept = new Set<Visit>();
  for (const visit of (value && listNodes(value)) ?? []) {
    const { parent, field } = visit;
    const chooses = choosingFields.includes(field) || (parent?.type === "CaseWhen" && field === "expr");
    if (parent === null || (kept.has(parent) && !chooses)) kept.add(visit);
  }
  return [...kept];
}

/** A long number is a `Float` to the parser. */
export const literalOf = ({ type, node }: Visit): string | undefined =>
  type === "A_Const" ? (node.sval?.sval ?? node.fval?.fval) : undefined;

/** A literal, or the value that is bound to a parameter. */
function givenValueOf(visit: Visit, values: SqlContext["values"] = []): string | undefined {
  if (visit.type !== "ParamRef") return literalOf(visit);
  return values[(visit.node.number ?? 0) - 1] ?? undefined;
}

export const isJsonKey = ({ parent, field }: Visit): boolean =>
  parent?.type === "A_Expr" && field === "rexpr" && /^[-#]>>?$/.test(nameParts(parent.node.name).join());

/** Each column that is compared with a literal or one of `values`, as by `=`, `IN` or `LIKE`. */
export function listComparisons(
  visits: readonly Visit[],
  values?: SqlContext["values"],
): readonly (readonly [column: string, literal: string])[] {
  return ofType(visits, "A_Expr").flatMap(({ node }) => {
    if (!/^(?:=|~~\*?)$/.test(nameParts(node.name).join())) return [];
    const parts = listValueNodes({ A_Expr: node });
    const literals = parts.flatMap((part) => givenValueOf(part, values) ?? []);
    const columns = new Set(ofType(parts, "ColumnRef").flatMap((part) => nameParts(part.node.fields).slice(-1)));
    return [...columns].flatMap((column) => literals.map((literal) => [column, literal] as const));
  });
}
