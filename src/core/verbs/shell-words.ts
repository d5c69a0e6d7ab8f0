// Splits a command into its words by a shell's quoting, and spells words so that they split the same again.
// Source: POSIX.1-2024, Shell Command Language, 2.2 "Quoting". Nothing is expanded.

import { isRefusal, type Refusal, refuse } from "../refusal.ts";
import { unescapeValue } from "./value-quoting.ts";

interface ShellWord {
  readonly value: string;
  /** The word as typed, with `"` in place of each quoted or escaped part. */
  readonly bare: string;
}

interface ShellLine {
  readonly words: readonly string[];
  /** Names the first thing that only a shell would act on, such as “|”. null if a shell would run just these words. */
  readonly shellSyntax: string | null;
}

const piece = /[ \t\n]+|\\[\s\S]|'[^']*'|\$'(?:[^'\\]|\\[\s\S])*'|"(?:[^"\\]|\\[\s\S])*"|\$\$|\$(?!')|[^ \t\n\\'"$]+/y;

export function scanShellLine(text: string): ShellLine | Refusal {
  const words: ShellWord[] = [];
  let [isInWord, hasLineEnded] = [false, false];
  let found: string | null = null;
  for (let at = 0; at < text.length;) {
    piece.lastIndex = at;
    const [typed] = piece.exec(text) ?? [];
    if (typed === undefined) return refuseOpenQuote(text, at);
    at += typed.length;
    if (typed === "\\\n") continue;
    if (/^[ \t\n]/.test(typed)) {
      isInWord = false;
      hasLineEnded ||= typed.includes("\n") && words.length > 0;
      continue;
    }
    const value = unquote(typed);
    if (isRefusal(value)) return value;
    if (hasLineEnded) found ??= "a line break between two commands";
    if (typed.startsWith('"')) found ??= quoteFound(expansion.exec(typed.replaceAll(/\\[^\n]/g, " ").slice(0, -1)));
    const before = (isInWord ? words.pop() : undefined) ?? { value: "", bare: "" };
    const bare = /^(?:\$?'|["\\])/.test(typed) ? '"' : typed;
    words.push({ value: before.value + value, bare: before.bare + bare });
    isInWord = true;
  }
  return {
    words: words.map(({ value }) => value),
    shellSyntax: words.map(findSyntax).find((name) => name !== null) ?? found,
  };
}

const expansion = /`|\$(?:\w{1,40}|[{([@*#?$!\\-])/;
const operator = new RegExp(String.raw`&&|\|\||[|&;<>()]|${expansion.source}|\$"|^#|~(?<=^~|[=:]~)`);
const braces = /\{(?<=^[^{]*\{)(?=(?:(?!,|\.\.).)*(?:,|\.\.).*\})/;
/** Only the first bracket looks for its end, so that the time stays linear. */
const glob = /[*?]|\[(?<=^[^[]*\[)(?=.+\])/s;

function findSyntax({ bare }: ShellWord, index: number): string | null {
  if (index === 0 && /^[A-Za-z_]\w*\+?=/.test(bare)) return "a variable set before the program";
  // No file matches an address, so a shell passes `http://cart/items?page=2` on unchanged.
  return quoteFound(operator.exec(bare) ?? braces.exec(bare) ?? (bare.includes("://") ? null : glob.exec(bare)));
}

const quoteFound = (match: RegExpExecArray | null): string | null =>
  match === null ? null : match[0] === "`" ? "a backtick" : `“${match[0].replace(/["\\]$/, "")}”`;

function unquote(typed: string): string | Refusal {
  if (typed.startsWith("\\")) return typed.slice(1);
  if (typed.startsWith("'")) return typed.slice(1, -1);
  if (typed.startsWith('"')) return typed.slice(1, -1).replaceAll(/\\(?:([$`"\\])|\n)/g, "$1");
  return typed.startsWith("$'") ? readEscapes(typed.slice(2, -1)) : typed;
}

/** Reads the inside of `$'…'`. bash does not join two surrogates into one character. */
export function readEscapes(text: string): string | Refusal {
  const hasSurrogate = /\\(?:u|U0000)[dD][89a-fA-F]/.test(text.replaceAll("\\\\", ""));
  return (
    (hasSurrogate ? null : unescapeValue(text)) ??
    refuse(
      "bad-value",
      "The text has an escape in $'…' that I don't read.",
      String.raw`Use \n, \t, \\, \', \", \x20 to \x7e, \uXXXX or \UXXXXXXXX.`,
    )
  );
}

function refuseOpenQuote(text: string, at: number): Refusal {
  if (text[at] === "\\")
    return refuse("bad-value", "The command ends with a backslash.", "Add the line that follows it, or remove it.");
  const quote = text[at] === '"' ? '"' : "'";
  return refuse(
    "unclosed-quote",
    `The quote ${quote} at position ${at + 1} of the command is not closed.`,
    `Add ${quote} at its end. For the character itself, write \\${quote}.`,
  );
}

/** Unquoted after `--`, these may be meant for the bot. */
const isBotWord = (word: string): boolean => /^(?:because|--dry-run(?:=.*)?)$/is.test(word);

/** For people to read: line breaks and all characters stay. Any POSIX shell splits the text into the same words. */
export const formatShellWords = (words: readonly string[]): string => words.map(formatShellWord).join(" ");

export function formatShellWord(word: string, index: number): string {
  const isPlain = /^[\p{L}\p{N}_@%+=:,./-]+$/u.test(word) && !isBotWord(word) && !(index === 0 && word.includes("="));
  if (isPlain) return word;
  return word.includes("'") && !/["$`\\!]/.test(word) ? `"${word}"` : `'${word.replaceAll("'", "'\\''")}'`;
}
