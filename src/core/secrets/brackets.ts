// Finds where a value in brackets ends, and whether all that it holds is harmless.
import { isRandom } from "./random-values.ts";
import { isMessage } from "./readable-values.ts";
import { isHarmless, isPlainName, isSecretMetadata, isSecretName } from "./secret-names.ts";
import { matchAt } from "./secret-spans.ts";

/** The first bracket, after any type: `{`, `map[`, `&Login{`, `Optional[`, `Login {`, `#<Login`. */
const opening = /[&*]?(?:[A-Z][\w.]{0,80} (?=\{\s)|[A-Za-z_][\w.]{0,80})?[({[]|#?<(?=[A-Z][a-z])/y;
/** Protocol Buffers print a message as `<key:"a" value:"b">`. `<nil>` and `<https://…>` are none. */
const messageOpening = /<(?=\s{0,40}[a-z_]\w{0,80}:(?!\/\/))/y;
/** What goes on after a closing bracket: `[]string{…}`, `Map(1) {…}`, `(string) (len=4) "pear"`. */
const nextOpening = /[\w.*]{0,80}(?: \{\})?[({[]|(?<=[)\]]) \{|(?<=\)) \((?=len=)/y;
const rest = /(?<=len=\d{1,9}\)) "(?:[^"\\\n]|\\.){0,4000}"|[^\s"'`\\,;:.)}\]>&][^\s"'`\\,;)}\]]{0,200}/y;
const closers: Readonly<Record<string, string>> = { "(": ")", "[": "]", "{": "}", "<": ">" };

/** Returns null if no bracket opens here. Reads no further than the offset that it returns, apart from bounded looks. */
export function bracketsEnd(text: string, start: number): number | null {
  let found = matchAt(opening, text, start) || matchAt(messageOpening, text, start);
  if (found === "") return null;

  let end = start;
  while (found !== "") {
    end = groupEnd(text, end + found.length - 1);
    found = matchAt(nextOpening, text, end);
  }

  // A password without quotes may have a closing bracket in it.
  return end + matchAt(rest, text, end).length;
}

/** A bracket that is never closed, as in a line that was cut, ends with its last indented line. */
function groupEnd(text: string, start: number): number {
  const expected = [closers[text.charAt(start)]];
  for (let at = start + 1; at < text.length; at += 1) {
    const sign = text.charAt(at);
    if (sign === "\n" && !continues(text, at)) return at;

    if (sign === '"' || sign === "'") at = stringEnd(text, at);
    else if ("([{".includes(sign) || opensMessage(text, at)) expected.push(closers[sign]);
    else if (sign === expected.at(-1) && !isArrow(text, at)) expected.pop();
    if (expected.length === 0) return at + 1;
  }
  return text.length;
}

const opensMessage = (text: string, at: number): boolean =>
  text[at] === "<" && matchAt(messageOpening, text, at) !== "";

const isArrow = (text: string, at: number): boolean => text[at] === ">" && "=-".includes(text.charAt(at - 1));

/** A diff has its sign before the indentation. */
const continues = (text: string, lineEnd: number): boolean =>
  matchAt(/(?<=[,([{]\r?)\n|\n[+-]?[ \t)\]}>"']/y, text, lineEnd) !== "";

/** Returns the offset of the string's last character. JSON inside JSON has as many backslashes before both quotes. */
function stringEnd(text: string, start: number): number {
  const isApostrophe = /\w{2}$/.test(text.slice(Math.max(0, start - 2), start));
  if (isApostrophe) return start;

  const depth = countBackslashes(text, start);
  for (let at = start + 1; at < text.length; at += 1) {
    if (text[at] === "\n") return at - 1;
    if (text[at] === text[start] && countBackslashes(text, at) % (2 * depth + 2) === depth) return at;
  }
  return text.length;
}

function countBackslashes(text: string, end: number): number {
  let count = 0;
  while (text[end - count - 1] === "\\") count += 1;
  return count;
}

/** A mask, or a string or word with what makes it a key or a type. */
const items =
  /\[redacted[\w: ]*\]|\*{3} \(\w{12}\)|(?:"(?<double>[^"\n]*)"|'(?<single>[^'\n]*)'|(?<word>[^\s"'()[\]{}<>,:=]+))(?<role> ?(?::|=(?![=\s,)\]}])|= )|[({[])?/g;
/** What programs print in place of a value, and the `s` of `secret(s)`. */
const standIn = /^(?:[Oo]bject|Array|Function|FILTERED|REDACTED|s|0xc[\da-f]{9})$/;
const maxHarmlessLength = 20_000;

/** Whether the brackets only describe a secret or point to one, as `{"name": "db", "key": "password"}` does. */
export function holdsOnlyHarmless(name: string, brackets: string): boolean {
  if (brackets.length > maxHarmlessLength) return false;

  const isPlaceholder = isHarmless(brackets) && !opensMessage(brackets, 0);
  if (isPlaceholder || /^[([]\d{1,3}[)\]]$/.test(brackets)) return true;

  const isListOfSecrets =
    brackets.startsWith("[") && (/[a-z]Secrets$/.test(name) || (/secrets$/i.test(name) && brackets.includes("-")));
  const isReference = /(?:name|path)\W{0,4}[:=]/i.test(brackets);
  return listItems(brackets).every(({ key, item, isValue }) => {
    if (!isValue) return !isRandom(item);

    const mayBeName = key === "" ? isListOfSecrets : isReference && /^key$/i.test(key);
    return (mayBeName && isPlainName(item)) || isHarmlessItem(key, item);
  });
}

interface Item {
  readonly item: string;
  /** The key directly before it, or "". */
  readonly key: string;
  /** Otherwise it is a key or a type. */
  readonly isValue: boolean;
}

function listItems(brackets: string): readonly Item[] {
  const found: Item[] = [];
  let key = "";
  for (const { groups: { double, single, word, role = "" } = {} } of brackets.replace(/\\+n?/g, "").matchAll(items)) {
    const item = double ?? single ?? word ?? "";
    found.push({ item, key, isValue: role === "" });
    key = /[:=]/.test(role) ? item : "";
  }
  return found;
}

function isHarmlessItem(key: string, item: string): boolean {
  if (isHarmless(item) || standIn.test(item) || /^[&+…-]$/.test(item)) return true;
  if (key === "") return false;

  const isCount = /^\d{1,5}$/.test(item) && !isSecretName(key) && !/pin|code|value/i.test(key);
  return isCount || isSecretMetadata(key) || isMessage(key, item);
}
