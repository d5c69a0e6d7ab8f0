// Splits SQL text into statements, and refuses all of it if the bot does not run one of them.

import type { RawStmt } from "libpg-query";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import { describeStatement } from "./describe.ts";
import { indexAt, loadParser, parse, scan, type Token } from "./library.ts";
import { checkStatementCount, checkTextLength, checkTreeSize, tooDeep } from "./limits.ts";
import { hasPassword, hasPasswordInBody } from "./passwords.ts";
import { lineAt } from "./place.ts";
import { type Refused, reasons } from "./reasons.ts";
import { findRefused } from "./refused.ts";
import { writesSecret } from "./secret-columns.ts";
import { checkTokens, syntaxRefusal } from "./syntax.ts";
import { listNodes } from "./tree.ts";

const password: Refused = ["A password", reasons.password];
const secret: Refused = ["A value for a column such as password or api_key", reasons.secret];

export async function readStatements(text: string): Promise<readonly SqlStatement[] | Refusal> {
  const unreadable = checkTextLength(text) ?? checkEncoding(text);
  if (unreadable !== null) return unreadable;
  await loadParser();
  const { tokens } = scan(text);
  const parsed = (hasPassword(tokens) ? refusal(password, null) : checkTreeSize(tokens)) ?? parseText(text, tokens);
  if (isRefusal(parsed)) return parsed;
  const statements: SqlStatement[] = [];
  for (const raw of parsed) {
    const statement = readStatement(raw, text, tokens);
    if (isRefusal(statement)) return statement;
    statements.push(statement);
  }
  return statements;
}

/** The server would get other characters than approvers saw, or none after a NUL. */
function checkEncoding(text: string): Refusal | null {
  if (text.isWellFormed() && !text.includes("\0")) return null;
  return refuse("bad-value", "The SQL has a NUL or a broken character.", "Save it as UTF-8, and send it again.");
}

function parseText(text: string, tokens: readonly Token[]): readonly RawStmt[] | Refusal {
  const parsed = parse(text);
  if (!("message" in parsed)) return checkStatementCount(parsed.length) ?? checkTokens(text, tokens) ?? parsed;
  const isTooDeep = ["stack depth limit", "memory exhausted"].some((start) => parsed.message.startsWith(start));
  return isTooDeep ? tooDeep() : syntaxRefusal(text, tokens, parsed);
}

function readStatement(raw: RawStmt, text: string, tokens: readonly Token[]): SqlStatement | Refusal {
  const { stmt, stmt_location: start = 0, stmt_len: length = Number.POSITIVE_INFINITY } = raw;
  const visits = stmt === undefined ? null : listNodes(stmt);
  const root = visits?.[0];
  if (visits === null || root === undefined) return tooDeep();
  const from = indexAt(text, start);
  const line = lineAt(text, from);
  const refused = hasPasswordInBody(visits) ? password : writesSecret(visits) ? secret : findRefused(visits);
  if (refused !== null) return refusal(refused, lineAt(text, text.trimEnd().length) > 1 ? line : null);
  const end = tokens.findLast((token) => token.start < start + length)?.end;
  if (end === undefined) throw new Error("PostgreSQL's parser read a statement in which its scanner found no token");
  return { text: text.slice(from, indexAt(text, end)), line, ...describeStatement(root, visits) };
}

function refusal([what, reason]: Refused, line: number | null): Refusal {
  const code = reason === reasons.password || reason === reasons.secret ? "contains-credential" : "sql-refused";
  const where = line === null ? "" : ` in the statement at line ${line}`;
  return refuse(code, `${what} is refused${where}: it ${reason.why}.`, reason.instead);
}
