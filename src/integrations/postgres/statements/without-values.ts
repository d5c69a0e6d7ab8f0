// Removes the values from another session's query. It prints only the tokens that it knows to be none.
// The library's normaliser is no use here: it needs text that parses, and keeps comments and most of a utility statement.

import { loadParser, parse, scan, type Token } from "./library.ts";

/** In characters. The rest is left out. */
const maxLength = 2_048;
/** pg_stat_activity keeps 1,023 bytes by default, less a character that would be split. */
const minCutBytes = 1_020;

/** In other statements an unquoted word may be a value, as in `SET app.user = alice`. */
const withNames: ReadonlySet<string> = new Set([
  ...["SELECT", "INSERT", "UPDATE", "DELETE", "MERGE", "WITH", "VALUES", "TABLE", "(", "EXPLAIN", "CALL", "DECLARE"],
  ...["TRUNCATE", "LOCK", "VACUUM", "ANALYZE", "REINDEX", "CLUSTER", "REFRESH", "COPY"],
  ...["CREATE TABLE", "CREATE INDEX", "CREATE UNIQUE", "ALTER TABLE", "ALTER INDEX", "DROP TABLE", "DROP INDEX"],
]);

export async function withoutValues(queryText: string): Promise<string> {
  await loadParser();
  const [text = ""] = queryText.slice(0, maxLength).toWellFormed().split("\0", 1);
  const worker = /^autovacuum: (.*?)(?: \(to prevent wraparound\))?$/s.exec(text);
  if (worker !== null) return `autovacuum: ${showTokens(worker[1] ?? "", { isCut: false })}`;
  return showTokens(text, { isCut: text.length < queryText.length });
}

function showTokens(text: string, { isCut }: { readonly isCut: boolean }): string {
  const { tokens, scanned } = scan(text);
  const isWhole = scanned === text && !isCut;
  const safe = trustedTokens(tokens, scanned, text);
  const statements: Token[][] = [[]];
  for (const token of safe)
    if (token.word === ";") statements.push([]);
    else statements.at(-1)?.push(token);
  const shown = statements.flatMap((one) => (one.length === 0 ? [] : [showStatement(one)])).join("; ");
  const lacksRest = !isWhole || safe.length < tokens.length;
  return lacksRest && !shown.endsWith("…") ? `${shown} …`.trimStart() : shown;
}

/** The tokens up to the first that may be a piece of a value. */
function trustedTokens(tokens: readonly Token[], scanned: string, text: string): readonly Token[] {
  // No statement goes on with a backslash. So the error tells how far the text is SQL, and no tree is built.
  const error = parse(`${scanned}\n\\`);
  const validBytes = "message" in error ? Buffer.byteLength(`${scanned}\n`.slice(0, error.at)) : 0;
  const valid = tokens.filter(({ end }) => end <= validBytes);
  const isLastWordCut = valid.length === tokens.length - 1 && Buffer.byteLength(text) >= minCutBytes;
  // In text that is not SQL, such as an application's failed attempt to quote, any word may be a value.
  if (valid.length < tokens.length && !isLastWordCut) return tokens[0]?.kind === "keyword" ? tokens.slice(0, 1) : [];
  const doubt = valid.findIndex((token, index) => isAfterDoubtfulEnd(token, valid[index - 1]));
  const sure = doubt < 0 ? valid : valid.slice(0, doubt);
  // An apostrophe in a value ends its string early, and the string's real end then opens another.
  const firstString = scanned !== text && text[scanned.length] === "'" ? sure.findIndex(isBeforeWord) : -1;
  return firstString < 0 ? sure : sure.slice(0, firstString + 1);
}

/** With standard_conforming_strings off, `\'` does not end a string. A word that touches a string is a part of it. */
function isAfterDoubtfulEnd(token: Token, before: Token | undefined): boolean {
  if (before?.kind !== "string") return false;
  if (before.text.startsWith("'") && before.text.includes("\\'")) return true;
  return token.start === before.end && token.kind !== "other";
}

const isBeforeWord = (token: Token, index: number, tokens: readonly Token[]): boolean =>
  token.kind === "string" && tokens[index + 1]?.kind === "name";

function showStatement(tokens: readonly Token[]): string {
  const [first = "", second = ""] = tokens.map(({ kind, word }) => (kind === "keyword" || word === "(" ? word : ""));
  if (!withNames.has(first) && !withNames.has(`${first} ${second}`)) {
    const command = ["CREATE", "ALTER", "DROP"].includes(first) && second !== "" ? [first, second] : [first];
    return first === "" || tokens.length > command.length ? `${command.join(" ")} …`.trimStart() : command.join(" ");
  }
  const tables = tablePlaces(tokens);
  const shown = tokens.map((token, index) => {
    const [before, after] = [tokens[index - 1], tokens[index + 1]];
    const isName = tables.has(index) || before?.word === "." || after?.word === ".";
    const gap = before === undefined || before.end === token.start ? "" : " ";
    return `${gap}${token.kind === "quoted-name" && isName ? plainName(token) : showToken(token, before)}`;
  });
  return shown.join("");
}

function showToken({ kind, text, word }: Token, before: Token | undefined): string {
  if (kind === "string" || kind === "number") return "?";
  // MySQL's users write values in double quotes.
  if (kind === "quoted-name") return '"?"';
  const isTest = before?.word === "IS" || before?.word === "NOT";
  return kind === "keyword" && ["TRUE", "FALSE", "NULL"].includes(word) && !isTest ? "?" : text;
}

const plainName = ({ text }: Token): string => (/^"[A-Za-z_]\w*"$/.test(text) ? text : '"?"');

/** The indexes at which only a table can stand. FROM also occurs in `IS DISTINCT FROM` and in `trim(… FROM …)`. */
function tablePlaces(tokens: readonly Token[]): ReadonlySet<number> {
  const places = new Set<number>();
  const isQuery = [true];
  for (const [index, { word }] of tokens.entries()) {
    const before = tokens[index - 1]?.word;
    if (word === "(") isQuery.push(tokens[index + 1]?.word === "SELECT");
    if (word === ")") isQuery.pop();
    const isFrom = word === "FROM" && isQuery.at(-1) === true && before !== "DISTINCT";
    if (isFrom || ["JOIN", "UPDATE", "INTO", "TABLE"].includes(word)) places.add(index + 1);
  }
  return places;
}
