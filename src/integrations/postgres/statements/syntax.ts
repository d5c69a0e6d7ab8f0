// Refuses text that is not PostgreSQL's SQL, at its place, and names the habit that it may come from.

import { type Refusal, refuse, withDetail } from "../../../core/refusal.ts";
import { indexAt, type ParseError, type Token } from "./library.ts";
import { placeAt } from "./place.ts";

const hints = {
  psqlCommand:
    "Commands with a backslash belong to psql, not to the server. The bot takes \\d NAME, \\dt, \\di, \\dv, \\df, \\dn and \\du, without other SQL.",
  watch: "The bot repeats no statement. For a backfill, leave out \\watch and the LIMIT, and add --batch ROWS.",
  psqlVariable: "Variables with a colon belong to psql, not to the server. Write the value itself.",
  backtick: "Backticks are MySQL's. Write a name without them, or in double quotes.",
  escapedQuote: "A backslash does not escape a quote in PostgreSQL. Write the quote twice, as in 'it''s'.",
  limit: "UPDATE and DELETE have no LIMIT or ORDER BY in PostgreSQL. Write WHERE id IN (SELECT id FROM … LIMIT 10).",
  placeholder: "A ? is a placeholder of a database driver. Write the value itself.",
  hash: "A comment starts with -- in PostgreSQL, not with #.",
  describe: "That command is MySQL's. Write \\d TABLE, or query information_schema.columns.",
  pasted: "It has a curly quote or a special space, which PostgreSQL reads as a letter. Use a plain one.",
  number: "Only PostgreSQL 16 and newer read this number, and older ones may read another. Write plain digits.",
  parameter: "Parameters start at $1.",
  other: "Correct it, and send it again.",
};

/** What the parser accepts, but the server would refuse or misread. */
export function checkTokens(text: string, tokens: readonly Token[]): Refusal | null {
  for (const token of tokens) {
    const hint = tokenHint(token);
    if (hint !== null) return refuseAt(text, tokens, { at: indexAt(text, token.start), message: "", hint });
  }
  return null;
}

function tokenHint({ kind, text }: Token): string | null {
  if (kind === "other" && text.includes("`")) return hints.backtick;
  if (kind === "other" && /^\$0+$/.test(text)) return hints.parameter;
  if (kind === "name" && /[‘’“”\p{Zs}\uFEFF]/u.test(text)) return hints.pasted;
  return kind === "number" && /[_xob]/i.test(text) ? hints.number : null;
}

export function syntaxRefusal(text: string, tokens: readonly Token[], { message, at }: ParseError): Refusal {
  const byte = Buffer.byteLength(text.slice(0, at));
  const upToError = tokens.filter(({ start }) => start <= byte);
  const statement = upToError.slice(upToError.slice(0, -1).findLastIndex(({ word }) => word === ";") + 1);
  const hint = habitHint(statement, tokens[upToError.length]);
  // The parser quotes the token, which may be all the rest of the text. The caret shows it instead.
  const [problem = ""] = message.split(" at or near ", 1);
  if (problem.startsWith("invalid byte sequence"))
    return refuse("sql-syntax", "An escape in a string gives bytes that are not UTF-8.", hints.other);
  const isAtEnd = problem.endsWith("at end of input");
  const detail = isAtEnd ? "the statement is not complete" : problem.replace(/^syntax error$/, "");
  return refuseAt(text, tokens, { at: isAtEnd ? text.trimEnd().length : at, message: detail, hint });
}

/** `statement` ends with the token at the error. */
function habitHint(statement: readonly Token[], next: Token | undefined): string {
  const [first, before, last] = [statement[0], statement.at(-2), statement.at(-1)];
  const known = statement.map(tokenHint).find((hint) => hint !== null);
  if (known !== undefined) return known;
  if (statement.some(({ text }) => text.startsWith("'") && text.endsWith("\\'"))) return hints.escapedQuote;
  if (last?.word === "\\") return next?.text === "watch" ? hints.watch : hints.psqlCommand;
  if (last?.word === ":" && next?.start === last.end) return hints.psqlVariable;
  if (["UPDATE", "DELETE"].includes(first?.word ?? "") && ["LIMIT", "ORDER"].includes(last?.word ?? ""))
    return hints.limit;
  if ([before, last].some((token) => token?.kind === "other" && token.word.endsWith("?"))) return hints.placeholder;
  if (first?.word === "#") return hints.hash;
  return ["DESCRIBE", "DESC"].includes(first?.word ?? "") ? hints.describe : hints.other;
}

function refuseAt(text: string, tokens: readonly Token[], error: ParseError & { readonly hint: string }): Refusal {
  const { line, column, excerpt } = placeAt(text, error.at);
  const detail = error.message === "" ? "" : `: ${error.message.slice(0, 120)}`;
  const refusal = refuse("sql-syntax", `Syntax error at line ${line}, column ${column}${detail}.`, error.hint);
  // In text that does not parse, nothing tells which word is the password.
  return tokens.some(({ word }) => word === "PASSWORD" || word === "IDENTIFIED")
    ? refusal
    : withDetail({ kind: "excerpt", text: excerpt }, refusal);
}
