// Recognises common canonical JSON (RFC 8785) without parsing it. Parsing and writing it again takes several times as long.

import { chars } from "./read-json.ts";

const maxLength = 32_000;
const maxDepth = 32;

/** The text under test, and a zero after it. A loop reads these twice as fast as the characters of a string. */
const units = new Uint16Array(maxLength + 1);
const unitBytes = Buffer.from(units.buffer);

const colon = 58;
const space = 32;
const shortEscapes: ReadonlySet<number | undefined> = new Set(Buffer.from('"\\bfnrt'));
/** Up to 15 digits, an integer has one spelling and is read exactly. */
const integerOrWord = /-?[1-9]\d{0,14}|0|true|false|null/y;

const noMatch = -1;

/**
 * If true, `canonicalJson(JSON.parse(text))` is the text. False says nothing: fractions, `\u` escapes, keys with an
 * escape, and very long or deep texts are not recognised.
 */
export function isSurelyCanonical(text: string): boolean {
  if (text.length > maxLength || !text.isWellFormed()) return false;

  unitBytes.write(text, "utf16le");
  units[text.length] = 0;
  return endOfValue(text, 0, 0) === text.length;
}

function endOfValue(text: string, start: number, depth: number): number {
  if (depth > maxDepth) return noMatch;
  if (units[start] === chars.quote) return endOfString(start, "value");
  if (units[start] === chars.map) return endOfMap(text, start, depth + 1);
  if (units[start] === chars.list) return endOfList(text, start, depth + 1);

  integerOrWord.lastIndex = start;
  return integerOrWord.test(text) ? integerOrWord.lastIndex : noMatch;
}

/** Keys are compared as they are written, so they may have no escape. */
function endOfString(start: number, role: "key" | "value"): number {
  for (let at = start + 1; ; at += 1) {
    const unit = units[at] ?? 0;
    if (unit === chars.quote) return at + 1;
    if (unit < space) return noMatch;
    if (unit !== chars.backslash) continue;

    at += 1;
    if (role === "key" || !shortEscapes.has(units[at])) return noMatch;
  }
}

function endOfMap(text: string, start: number, depth: number): number {
  if (units[start + 1] === chars.mapEnd) return start + 2;

  let at = start;
  let lastKey: number | null = null;
  do {
    const key = at + 1;
    const keyEnd = units[key] === chars.quote ? endOfString(key, "key") : noMatch;
    if (keyEnd === noMatch || units[keyEnd] !== colon) return noMatch;
    if (lastKey !== null && !isKeyBefore(lastKey, key)) return noMatch;

    lastKey = key;
    at = endOfValue(text, keyEnd + 1, depth);
  } while (units[at] === chars.comma);

  return units[at] === chars.mapEnd ? at + 1 : noMatch;
}

/** Takes the places of their opening quotes. A key comes before every longer one that begins with it. */
function isKeyBefore(first: number, second: number): boolean {
  for (let offset = 1; ; offset += 1) {
    const ofFirst = units[first + offset] ?? 0;
    const ofSecond = units[second + offset] ?? 0;
    if (ofSecond === chars.quote) return false;
    if (ofFirst === chars.quote) return true;
    if (ofFirst !== ofSecond) return ofFirst < ofSecond;
  }
}

function endOfList(text: string, start: number, depth: number): number {
  if (units[start + 1] === chars.listEnd) return start + 2;

  let at = start;
  do at = endOfValue(text, at + 1, depth);
  while (units[at] === chars.comma);

  return units[at] === chars.listEnd ? at + 1 : noMatch;
}
