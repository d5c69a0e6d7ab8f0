// Calls libpg-query, and turns its errors into values. Await `loadParser` before the other functions.

import { setFlagsFromString } from "node:v8";
import { hasSqlDetails, loadModule, parseSync, type RawStmt, type ScanToken, scanSync } from "libpg-query";

const optimizerFlags = ["wasm-tier-up", "wasm-dynamic-tiering", "wasm-lazy-compilation"];

/** The library starts to compile when it is imported, so this can't wait for the first call. That call reports a failure. */
const firstLoad = loadUnoptimized().catch(() => undefined);

export const loadParser = (): Promise<void> => firstLoad.then(() => loadModule());

/** V8 would take over 500 MB to optimize the grammar, which is one huge function. Other WebAssembly is still optimized. */
async function loadUnoptimized(): Promise<void> {
  for (const flag of optimizerFlags) setFlagsFromString(`--no-${flag}`);
  // Node does not wait for V8's own threads, so a short-lived process would exit meanwhile.
  const keepAlive = setInterval(() => undefined, 1_000);
  try {
    await loadModule();
  } finally {
    clearInterval(keepAlive);
    for (const flag of optimizerFlags) setFlagsFromString(`--${flag}`);
  }
}

export interface ParseError {
  readonly message: string;
  /** An index into the string. The library also gives 0 for an error without a place. */
  readonly at: number;
}

export interface Token {
  readonly kind: "keyword" | "name" | "quoted-name" | "string" | "number" | "other";
  readonly text: string;
  /** A keyword or unquoted name in upper case, or else the text. */
  readonly word: string;
  /** In bytes of UTF-8, as the places in a parse tree are. */
  readonly start: number;
  readonly end: number;
}

interface Scanned {
  /** Without comments. */
  readonly tokens: readonly Token[];
  /** The text before the first thing that is no token, such as a string without its end. */
  readonly scanned: string;
}

/** The numbers of PostgreSQL's gram.y. The library has names for only some of them. */
const tokenKinds: Readonly<Record<number, Token["kind"]>> = {
  258: "name",
  259: "quoted-name",
  260: "number",
  261: "string",
  262: "string",
  263: "string",
  264: "string",
  266: "number",
};

export function parse(text: string): readonly RawStmt[] | ParseError {
  try {
    return text === "" ? [] : (parseSync(text).stmts ?? []);
  } catch (error) {
    return toParseError(error, text);
  }
}

/** A bad escape is reported inside its string. So the second try ends in that string, and the third before it. */
export function scan(text: string, triesLeft = 3): Scanned {
  if (text === "" || triesLeft === 0) return { tokens: [], scanned: "" };
  try {
    const tokens = scanSync(text).tokens.filter(({ tokenName }) => !tokenName.endsWith("_COMMENT"));
    return { tokens: tokens.map(toToken), scanned: text };
  } catch (error) {
    return scan(text.slice(0, toParseError(error, text).at), triesLeft - 1);
  }
}

function toToken({ text, start, end, tokenType, keywordKind }: ScanToken): Token {
  const scannedAs = keywordKind > 0 ? "keyword" : (tokenKinds[tokenType] ?? "other");
  const kind = scannedAs === "name" && text.startsWith('"') ? "quoted-name" : scannedAs;
  return { kind, text, word: kind === "keyword" || kind === "name" ? text.toUpperCase() : text, start, end };
}

/** An error's place is in characters, unlike all others. */
function toParseError(error: unknown, text: string): ParseError {
  if (!hasSqlDetails(error)) throw error;
  const before = [...text].slice(0, error.sqlDetails?.cursorPosition ?? 0);
  return { message: error.message, at: before.join("").length };
}

/** The index into the string for a place in bytes. */
export const indexAt = (text: string, byte: number): number => Buffer.from(text).toString("utf8", 0, byte).length;
