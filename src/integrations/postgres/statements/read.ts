// Splits SQL text into statements, and refuses all of it if the bot does not run one of them.

import type { RawStmt } from "libpg-query";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { SqlContext, SqlStatement } from "../../../core/sql/statements.ts";
import { mayBeWithoutSecrets } from "../../../core/sql/tables-without-secrets.ts";
import { readControl } from "./control.ts";
import { describeStatement } from "./describe.ts";
import { frameStatements, type ScriptPart } from "./frame.ts";
import { loadParser, parse, type Token } from "./library.ts";
import { checkStatementCount, checkTextLength, checkTreeSize, tooDeep } from "./limits.ts";
import { type Place, startLocating } from "./locate.ts";
import { hasPassword, hasPasswordInBody } from "./passwords.ts";
import { lineAt } from "./place.ts";
import { readDescribeCommands } from "./psql/commands.ts";
import { scanWithoutPsqlCommands } from "./psql-commands.ts";
import { type Refused, reasons } from "./reasons.ts";
import { findRefused } from "./refused.ts";
import { findWrittenSecret, type WrittenSecret } from "./secret-columns.ts";
import { checkTokens, syntaxRefusal } from "./syntax.ts";
import { markTemporaryChanges, renamesTemporary } from "./temporary.ts";
import { listNodes, type Visit } from "./tree.ts";

const temporaryName: Refused = ["A new name for a temporary table", reasons.temporaryName];
const password: Refused = ["A password", reasons.password];
const secrets: Readonly<Record<WrittenSecret, Refused>> = {
  column: ["A value for a column such as password, api_key or card_number", reasons.secret],
  setting: ["This value under a key such as smtp_password", reasons.secretSetting],
};
const credentialReasons: readonly Refused[1][] = [reasons.password, reasons.secret, reasons.secretSetting];

export async function readStatements(
  typed: string,
  context: SqlContext = {},
): Promise<readonly SqlStatement[] | Refusal> {
  const unreadable = checkTextLength(typed) ?? checkEncoding(typed);
  if (unreadable !== null) return unreadable;
  await loadParser();
  const { text, tokens } = scanWithoutPsqlCommands(typed);
  const described = tokens[0]?.word === "\\" ? await readDescribeCommands(text, readStatements) : null;
  if (described !== null) return described;
  const parsed = (hasPassword(tokens) ? refusal(password, null) : checkTreeSize(tokens)) ?? parseText(text, tokens);
  if (isRefusal(parsed)) return parsed;
  // Without a statement that runs, BEGIN or SET would promise a session that does not last.
  const hasWork = parsed.some(({ stmt }) => readControl(stmt) === null);
  const parts: ScriptPart[] = [];
  const locate = startLocating(text, tokens);
  const hasLines = lineAt(text, text.trimEnd().length) > 1;
  for (const raw of parsed) {
    const place = locate(raw);
    const control = hasWork ? readControl(raw.stmt) : null;
    const part = control === null ? readStatement(raw, { place, hasLines }, context) : { ...control, ...place };
    if (isRefusal(part)) return part;
    parts.push(part);
  }
  const statements = frameStatements(parts);
  return isRefusal(statements) ? statements : withTemporaryChanges(statements);
}

function withTemporaryChanges(statements: readonly SqlStatement[]): readonly SqlStatement[] | Refusal {
  const marked = markTemporaryChanges(statements);
  const renaming = marked.find(renamesTemporary);
  return renaming === undefined ? marked : refusal(temporaryName, renaming.line);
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

interface Located {
  readonly place: Place;
  /** The script has several lines, so a refusal names one. */
  readonly hasLines: boolean;
}

function readStatement(raw: RawStmt, { place, hasLines }: Located, context: SqlContext): SqlStatement | Refusal {
  const { stmt } = raw;
  const visits = stmt === undefined ? null : listNodes(stmt);
  const root = visits?.[0];
  if (visits === null || root === undefined) return tooDeep();
  const refused = findSecret(visits, context) ?? findRefused(visits);
  if (refused !== null) return refusal(refused, hasLines ? place.line : null);
  return { ...place, ...describeStatement(root, visits) };
}

/** Before a plan is made, `checkColumns` asks the database whether a name stands for the listed table. */
function findSecret(visits: readonly Visit[], { entry = {} }: SqlContext): Refused | null {
  if (hasPasswordInBody(visits)) return password;

  const found = findWrittenSecret(visits, { isWithoutSecrets: (table) => mayBeWithoutSecrets(entry, table) });
  return found === null ? null : secrets[found];
}

export const refuseSecret = (found: WrittenSecret): Refusal => refusal(secrets[found], null);

function refusal([what, reason]: Refused, line: number | null): Refusal {
  const code = credentialReasons.includes(reason) ? "contains-credential" : "sql-refused";
  const where = line === null ? "" : ` in the statement at line ${line}`;
  return refuse(code, `${what} is refused${where}: it ${reason.why}.`, reason.instead);
}
