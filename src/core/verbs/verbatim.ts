// Defines the parameters that take the text after `--`: exact text, or a program with its arguments.

import { isRefusal, type Refusal, refuse } from "../refusal.ts";
import { redact } from "../secrets/secrets.ts";
import {
  checkCharacters,
  checkLength,
  checkNothingHidden,
  maxCommandLength,
  maxScriptLength,
} from "./command-checks.ts";
import type { Param } from "./params.ts";
import { formatShellWord, formatShellWords, scanShellLine } from "./shell-words.ts";
import { hasFormats } from "./slack-formats.ts";
import { emojiName, isFragile, withEscapes } from "./value-quoting.ts";

type Help = Pick<Param<unknown>, "usage" | "summary">;

/** The exact text of SQL. */
export const verbatim = (help: Help): Param<string | undefined> => textParam(help, readText, spellText);

/** A program and its arguments. It is stored as `formatShellWords` spells it. */
export const shellCommand = (help: Help): Param<readonly string[] | undefined> => ({
  ...textParam(help, readCommand, spellCommand),
  isShell: true,
});

function textParam<T>(
  help: Help,
  read: (text: string) => T | Refusal,
  spell: (text: string) => string,
): Param<T | undefined> {
  return {
    place: "verbatim",
    optional: true,
    ...help,
    read: (text) => (text === undefined ? undefined : read(text)),
    spell,
    hide: (text) => (isRefusal(read(text)) ? help.usage : text),
  };
}

const readText = (text: string): string | Refusal =>
  checkLength(text, maxScriptLength, "SQL") ??
  checkNothingHidden([text, spellText(text)], "SQL") ??
  checkCharacters(text, "SQL") ??
  text;

function readCommand(text: string): readonly string[] | Refusal {
  const mistake = checkLength(text, maxCommandLength) ?? checkNothingHidden([text]) ?? checkCharacters(text);
  const line = mistake ?? scanShellLine(text);
  if (isRefusal(line)) return line;
  if (line.shellSyntax === null) return checkCommandWords(line.words) ?? line.words;
  return refuse(
    "bad-value",
    `The command has ${line.shellSyntax}, but no shell runs it.`,
    "For a shell, write sh -c '…' around it. To pass it to the program as it is, put it in single quotes.",
  );
}

/** Checks the words in each spelling that a card, a button or a record shows. */
export function checkCommandWords(words: readonly string[]): Refusal | null {
  if ((words[0] ?? "") === "") return refuse("bad-value", "The command names no program.", "Begin it with one.");
  const shown = formatShellWords(words);
  return (
    checkLength(shown, maxCommandLength) ??
    checkNothingHidden([shown, spellShellWords(words), words.join(" "), JSON.stringify(words), ...words]) ??
    checkCharacters(shown)
  );
}

const needsEscapes = (text: string): boolean => isFragile(text.replaceAll("'", '"')) || text.includes("…");

/** With the colons escaped, nothing in it can be taken for an emoji. */
const withoutEmojiNames = (text: string): string =>
  text.replace(new RegExp(emojiName, "g"), (name) => name.replaceAll(":", "\\x3a"));

const escaped = (text: string): string => withoutEmojiNames(withEscapes(text)).replaceAll("…", "\\u2026");

/** For a button or a hint: one line without backticks, which Slack and the parser leave as it is. */
export function spellShellWords(words: readonly string[]): string {
  const spelled = words.map((word, at) => (needsEscapes(word) ? escaped(word) : formatShellWord(word, at)));
  if (!hasFormats(spelled.join(" "))) return spelled.join(" ");
  return spelled.map((word, at) => (word === words[at] && word.includes("_") ? `'${word}'` : word)).join(" ");
}

function spellCommand(text: string): string {
  const line = scanShellLine(text);
  return isRefusal(line) || line.shellSyntax !== null ? text : spellShellWords(line.words);
}

function spellText(text: string): string {
  const isSafe = !needsEscapes(text) && !/because|--(?:dry-run|max-rows|timeout)|^\$'|^\s|\s$/i.test(text);
  if (isSafe && !hasFormats(text)) return text;
  // Redaction reads `\'` as a quote, and would take `\x27` for the start of a random value.
  const spelled = withoutEmojiNames(escaped(text).replaceAll(/\\(?:\\|x27)/g, (found) => found.replace("x27", "'")));
  // In `token = b.token;\n` the escape makes the semicolon a part of the value. A secret must stay where redaction finds it.
  const isMistaken = redact(spelled) !== spelled && redact(text) === text;
  return isMistaken ? spelled.replaceAll(/=(?= ?[\w.]{1,130};)/g, "\\x3d") : spelled;
}
