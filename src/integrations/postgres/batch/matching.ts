// Turns an UPDATE or DELETE into the parts of a SELECT that finds the rows which it would change.

import { quoteName } from "../../../core/sql/quote-name.ts";
import { indexAt, parse, scan, type Token } from "../statements/library.ts";
import { as, listNodes, nameParts, ofType, type Visit } from "../statements/tree.ts";
import { findOwnKeyword } from "./statement.ts";

export interface Matching {
  /** Its WITH clause, or nothing. */
  readonly prefix: string;
  /** From FROM on. It has each row of the table at most once. */
  readonly source: string;
  /** The table's name within `source`, quoted. */
  readonly alias: string;
  /** The condition names a column that the statement sets, so it may be meant to skip finished rows. */
  readonly testsSetColumn: boolean;
}

/** The parser must be loaded. Returns null for any other statement. */
export function readMatching(text: string): Matching | null {
  const parsed = parse(text);
  const root = "message" in parsed ? undefined : parsed[0]?.stmt;
  const update = as("UpdateStmt", root);
  const node = update ?? as("DeleteStmt", root);
  if (node?.relation === undefined) return null;

  const { schemaname, relname = "", alias, inh, location = 0 } = node.relation;
  const { tokens } = scan(text);
  const command = tokens.findLast(({ word, start }) => start < location && (word === "UPDATE" || word === "DELETE"));
  const clauses = tokens.filter(({ start }) => start >= location);
  // The parentheses of `ONLY (name)` begin before the name.
  const own = clauses.slice(isInParentheses(tokens, location) ? clauses.findIndex(({ word }) => word === ")") + 1 : 0);
  const joins = findOwnKeyword(own, update === undefined ? "USING" : "FROM");
  const where = findOwnKeyword(own, "WHERE");

  const table = [schemaname, relname].flatMap((name) => (name === undefined ? [] : quoteName(name))).join(".");
  const aliasName = alias?.aliasname === undefined ? null : quoteName(alias.aliasname);
  const target = `FROM ${inh ? "" : "ONLY "}${table}${aliasName === null ? "" : ` AS ${aliasName}`}`;

  return {
    prefix: text.slice(0, indexAt(text, command?.start ?? 0)),
    source: `${target} ${toCondition(text, joins, where)}`,
    alias: aliasName ?? table,
    testsSetColumn: update !== undefined && testsSetColumn(update),
  };
}

function testsSetColumn({ targetList = [], fromClause = [], whereClause }: Visit<"UpdateStmt">["node"]): boolean {
  const set = targetList.map((target) => as("ResTarget", target)?.name);
  const clauses = whereClause === undefined ? fromClause : [...fromClause, whereClause];
  const columns = clauses.flatMap((clause) => ofType(listNodes(clause) ?? [], "ColumnRef"));
  return columns.some(({ node }) => set.includes(nameParts(node.fields).at(-1)));
}

const isInParentheses = (tokens: readonly Token[], location: number): boolean =>
  tokens.findLast(({ start }) => start < location)?.word === "(";

/** A join can find one row several times, and still changes it once. */
function toCondition(text: string, joins: Token | undefined, where: Token | undefined): string {
  if (joins !== undefined) return `WHERE EXISTS (SELECT FROM ${text.slice(indexAt(text, joins.end))})`;
  return where === undefined ? "" : text.slice(indexAt(text, where.start));
}
