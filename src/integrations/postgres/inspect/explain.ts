// Asks the planner about statements. Only a number of rows, or the kind and place of a mistake, leaves this file.

import { type Json, listAt, mapAt, numberAt, textAt } from "../../../core/json/json.ts";
import { tryJson } from "../../../core/json/read-json.ts";
import { isRefusal, type Refusal, refuse, withCause, withDetail } from "../../../core/refusal.ts";
import { ownValues } from "../../../core/sql/bound-values.ts";
import type { InspectionRequest } from "../../../core/sql/inspection.ts";
import { formatFiltered, refuseFiltered } from "../../../core/sql/row-security.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import type { Session } from "../port.ts";
import { QueryError } from "../query-error.ts";
import { placeAt } from "../statements/place.ts";

/** EXPLAIN takes the table locks of its statement, so it waits only briefly for them. */
export async function beginReadOnly({ query }: Session, timeoutMs: number): Promise<void> {
  const settings = {
    statement_timeout: timeoutMs,
    idle_in_transaction_session_timeout: timeoutMs,
    lock_timeout: 500,
    standard_conforming_strings: "on",
    client_encoding: "UTF8",
    jit: "off",
  };
  const calls = Object.entries(settings).map(([name, value]) => `pg_catalog.set_config('${name}', '${value}', true)`);
  await query("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
  await query(`SELECT ${calls.join(", ")}`);
}

export const planningMs = 2_000;

/** Returns the rows that they change together. Null if one gave no estimate, and then the rest is not asked. */
export async function estimateRows(
  session: Session,
  request: InspectionRequest,
  statements: readonly SqlStatement[],
): Promise<number | null | Refusal> {
  let sum = 0;
  for (const statement of statements) {
    const rows = await explain(session, request, statement);
    if (rows === null || isRefusal(rows)) return rows;
    sum += rows;
  }
  return sum;
}

async function explain(session: Session, request: InspectionRequest, statement: SqlStatement) {
  const prefix = `/* countersign ${request.requestId ?? ""} */ EXPLAIN (FORMAT JSON) `;
  const values = ownValues(statement.parameters, request.values);
  try {
    await beginReadOnly(session, planningMs);
    const { rows } = await session.query(prefix + statement.text, { values, withinMs: 2 * planningMs });
    await session.query("ROLLBACK");
    const plan = tryJson(rows[0]?.[0] ?? "");
    return plan === undefined ? null : changedRows(mapAt(plan, 0, "Plan"));
  } catch (error) {
    await endFailed(session, error);
    return toMistake(error, request, { statement, prefix });
  }
}

/** Any other error has ended the session. */
export async function endFailed(session: Session, error: unknown): Promise<void> {
  if (error instanceof QueryError && error.kind === "server") await session.query("ROLLBACK").catch(() => undefined);
}

/** Throws anything but a `QueryError` again. */
export function toMistake(
  error: unknown,
  request: InspectionRequest,
  { statement, prefix }: { readonly statement: SqlStatement; readonly prefix: string },
): Refusal | null {
  if (!(error instanceof QueryError)) throw error;
  if (error.filteredTable !== undefined && request.login === "write")
    return refuseFiltered(formatFiltered(error.filteredTable, statement.line));
  const position = Number(error.serverMessage()?.position) - prefix.length;
  return refuseMistake(request, statement, { sqlState: error.sqlState ?? "", position });
}

/** A WITH query that writes has a ModifyTable of its own. */
function changedRows(node: Json): number {
  const children = listAt(node, "Plans");
  const isSource = (child: Json) => ["Outer", "Member"].includes(textAt(child, "Parent Relationship"));
  const sources = textAt(node, "Node Type") === "ModifyTable" ? children.filter(isSource) : [];
  const counts = [...sources.map((child) => numberAt(child, 0, "Plan Rows")), ...children.map(changedRows)];
  return counts.reduce((sum, count) => sum + count, 0);
}

const mistakes: Readonly<Record<string, string>> = {
  "42P01": "There is no such table or alias",
  "42703": "There is no such column",
  "42702": "Several tables have this column",
  "42883": "There is no such function or operator for these types",
  "42704": "There is no such type or object",
  "42803": "This needs GROUP BY, or an aggregate is in the wrong place",
  "42804": "The types don't match",
  "42601": "The server can't read this, or the number of columns is wrong",
};

const undefinedNameStates: readonly string[] = ["42P01", "42703", "42883", "42704"];

/** Other errors may come from data, or from load. The run reports them, to the requester alone. */
function refuseMistake(
  { text, login }: InspectionRequest,
  statement: SqlStatement,
  { sqlState, position }: { readonly sqlState: string; readonly position: number },
): Refusal | null {
  if (sqlState === "42501")
    return withCause(
      "login-lacks-right",
      refuse(
        "target-refuses",
        `The bot's ${login} login lacks a right for the statement at line ${statement.line}.`,
        "The database's admin can grant it.",
      ),
    );
  // A data error with a position is about a literal of the text.
  const isLiteral = sqlState.startsWith("22") && position > 0;
  if (!isLiteral && !sqlState.startsWith("42")) return null;
  const what = isLiteral ? "The value does not fit its type" : (mistakes[sqlState] ?? "The server refuses this");
  const linesBefore = text.split("\n", statement.line - 1);
  const start = text.indexOf(statement.text, linesBefore.join("\n").length);
  const before = [...statement.text].slice(0, position > 0 ? position - 1 : 0).join("");
  const { line, column, excerpt } = placeAt(text, start + before.length);
  const message = `${what}: line ${line}, column ${column} (SQLSTATE ${sqlState}).`;
  const invalid = refuse("sql-invalid", message, "Correct it, and send it again.");
  const refusal = withDetail({ kind: "excerpt", text: excerpt }, invalid);
  return undefinedNameStates.includes(sqlState) ? withCause("no-such-name", refusal) : refusal;
}
