// Says from its text whether a statement keeps its meaning in batches, and where a range goes into it.

import { type Refusal, refuse } from "../../../core/refusal.ts";
import { quoteName } from "../../../core/sql/quote-name.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import { indexAt, parse, scan, type Token } from "../statements/library.ts";
import { listNodes, ofType, type Visit } from "../statements/tree.ts";

export interface BatchStatement {
  /** A condition follows it. */
  readonly start: string;
  /** As the statement names it, and as its conditions do. Both are quoted. */
  readonly table: string;
  readonly alias: string;
  readonly differences: readonly string[];
}

export const refuseBatches = (why: string, hint = "Request it without --batch."): Refusal =>
  refuse("sql-refused", `It can't run in batches: ${why}.`, hint);

/** The parser must be loaded. */
export function readBatchStatement(statement: SqlStatement): BatchStatement | Refusal {
  const parsed = parse(statement.text);
  const tree = "message" in parsed ? undefined : parsed[0]?.stmt;
  const visits = (tree && listNodes(tree)) ?? [];
  const [root] = visits;
  if (root?.type !== "UpdateStmt" && root?.type !== "DeleteStmt") return refuseBatches("it is no UPDATE or DELETE");
  const refusal = checkMeaning(statement, visits);
  if (refusal !== null) return refusal;
  const { schemaname, relname, alias } = root.node.relation ?? {};
  const table = [schemaname, relname].flatMap((name) => (name === undefined ? [] : quoteName(name))).join(".");
  return {
    start: openCondition(statement.text),
    table,
    alias: alias?.aliasname === undefined ? table : quoteName(alias.aliasname),
    differences: listDifferences(statement, visits),
  };
}

const changing: readonly Visit["type"][] = ["InsertStmt", "UpdateStmt", "DeleteStmt", "MergeStmt"];

function checkMeaning({ hasReturning, uncountable }: SqlStatement, visits: readonly Visit[]): Refusal | null {
  if (hasReturning) return refuseBatches("batches return no rows", "Leave out RETURNING.");
  if (uncountable !== null) return refuseBatches(`no total bound holds for ${uncountable}`);
  if (visits.slice(1).some(({ type }) => changing.includes(type)))
    return refuseBatches("each batch would repeat the write in its WITH");
  if (ofType(visits, "CurrentOfExpr").length > 0) return refuseBatches("WHERE CURRENT OF needs a cursor");
  if (ofType(visits, "RangeTableSample").length > 0) return refuseBatches("each batch would take its own TABLESAMPLE");
  const limited = ofType(visits, "SelectStmt").filter(({ node }) => node.limitCount ?? node.limitOffset);
  if (limited.every(isLookUp)) return null;
  const hint = "Write the plain condition in WHERE. The bot divides the rows itself.";
  return refuseBatches("its LIMIT or OFFSET would hold for each batch, and not for all together", hint);
}

/** `(SELECT … LIMIT 1)` and `EXISTS (… LIMIT 1)` give one value, and choose no set of rows. */
const isLookUp = ({ parent }: Visit): boolean =>
  parent?.type === "SubLink" && ["EXPR_SUBLINK", "EXISTS_SUBLINK"].includes(parent.node.subLinkType ?? "");

const clockFunction = /^(?:now|age|(?:statement|transaction)_timestamp)$/;
const clockText = /^\s*(?:now|today|tomorrow|yesterday)\b/i;
const transactionFunction = /^(?:txid_current|pg_current_xact_id|pg_(?:try_)?advisory_xact_lock)/;

function listDifferences({ functions, reads }: SqlStatement, visits: readonly Visit[]): readonly string[] {
  const calls = (pattern: RegExp) => functions.some(({ name }) => pattern.test(name));
  const readsClock =
    calls(clockFunction) ||
    ofType(visits, "SQLValueFunction").some(({ node }) => /TIME|DATE/.test(node.op ?? "")) ||
    ofType(visits, "A_Const").some(({ node }) => clockText.test(node.sval?.sval ?? ""));
  const hasQueries = reads.length > 0 || visits.some(({ type }) => type === "SelectStmt" || type === "RangeFunction");
  return [
    ...(readsClock ? ["The current time, such as now(), is later in each batch."] : []),
    ...(ofType(visits, "SetToDefault").length > 0 ? ["Each batch computes DEFAULT again."] : []),
    ...(calls(transactionFunction) ? ["Each batch has its own transaction id and advisory locks."] : []),
    ...(hasQueries ? ["Each batch runs its subqueries and joins again, on the data of that moment."] : []),
  ];
}

/** The text ends with a token, and without RETURNING nothing follows its WHERE clause. */
function openCondition(text: string): string {
  const where = findOwnKeyword(scan(text).tokens, "WHERE");
  if (where === undefined) return `${text} WHERE `;
  const at = indexAt(text, where.end);
  return `${text.slice(0, at)} (${text.slice(at)}) AND `;
}

/** Outside all parentheses. After a dot the word is a column's name, and after DISTINCT part of a comparison. */
export function findOwnKeyword(tokens: readonly Token[], wanted: "WHERE" | "FROM" | "USING"): Token | undefined {
  let depth = 0;
  return tokens.find(({ kind, word }, index) => {
    depth += Number(word === "(") - Number(word === ")");
    const previous = tokens[index - 1]?.word;
    const followsDistinct = previous === "DISTINCT" && tokens[index - 2]?.word !== ".";
    const isClause = previous !== "." && !(word === "FROM" && followsDistinct);
    return depth === 0 && kind === "keyword" && word === wanted && isClause;
  });
}
