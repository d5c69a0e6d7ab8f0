// Decodes the end of a stream as UTF-8, UTF-16 or Windows-1252, and recognises binary data.
import { isUtf8 } from "node:buffer";
import type { CollectedStream, OutputText } from "../../core/records/output.ts";

type StreamEnd = Omit<CollectedStream, "sha256" | "redact">;

/** The text is not redacted yet. Binary data gives no text, because redaction can't read it. */
export function decodeStream(stream: StreamEnd): OutputText {
  const decoded = decodeUtf16(stream) ?? decodeLines(stream);
  return isBinary(decoded.text) ? { text: "", notes: ["binary"] } : decoded;
}

function decodeUtf16({ bytes, start, end }: StreamEnd): OutputText | null {
  const aligned = end.subarray((bytes - end.length) % 2);
  const encoding = markedEncoding(start) ?? encodingByZeros(aligned);
  if (encoding === null) return null;
  const text = new TextDecoder(encoding).decode(aligned);
  // ASCII that is read as UTF-16 would hide a secret from redaction, yet a reader could decode it again.
  const isText = !hasPackedAscii(text);
  return isText ? { text, notes: ["utf-16"] } : { text: "", notes: ["binary"] };
}

/** Finds eight characters in a row whose two bytes are both printable ASCII. */
function hasPackedAscii(text: string): boolean {
  const isPrintable = (byte: number): boolean => byte >= 0x20 && byte < 0x7f;
  let run = 0;
  for (let at = 0; at < text.length && run < 8; at += 1) {
    const unit = text.charCodeAt(at);
    run = isPrintable(unit >> 8) && isPrintable(unit & 0xff) ? run + 1 : 0;
  }
  return run >= 8;
}

type Utf16 = "utf-16le" | "utf-16be";

function markedEncoding([first, second]: Uint8Array): Utf16 | null {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  return first === 0xfe && second === 0xff ? "utf-16be" : null;
}

/** In UTF-16, every second byte of Latin text is zero. */
function encodingByZeros(bytes: Uint8Array): Utf16 | null {
  let [even, odd] = [0, 0];
  for (let at = bytes.indexOf(0); at !== -1; at = bytes.indexOf(0, at + 1)) {
    if (at % 2 === 0) even += 1;
    else odd += 1;
  }
  if (bytes.length < 4 || Math.max(even, odd) < bytes.length / 3 || Math.min(even, odd) > bytes.length / 50)
    return null;
  return odd > even ? "utf-16le" : "utf-16be";
}

/** Decides for each line, so that one line in another encoding does not garble the rest. */
function decodeLines({ bytes, end }: StreamEnd): OutputText {
  let from = 0;
  // The cut may have split a character, whose last bytes are 10xxxxxx.
  while (bytes > end.length && from < 3 && ((end[from] ?? 0) & 0xc0) === 0x80) from += 1;
  const utf8 = new TextDecoder();
  if (isUtf8(end.subarray(from))) return { text: utf8.decode(end.subarray(from)), notes: [] };
  const windows1252 = new TextDecoder("windows-1252");
  let text = "";
  while (from < end.length) {
    const next = end.indexOf(0x0a, from) + 1 || end.length;
    const line = end.subarray(from, next);
    text += (isUtf8(line) ? utf8 : windows1252).decode(line);
    from = next;
  }
  return { text, notes: ["windows-1252"] };
}

/** Control characters that programs don't write to a terminal. A tenth of random bytes are such. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what it looks for
const binaryCharacters = /[\0-\x06\x0e-\x1a\x1c-\x1f]/g;

function isBinary(text: string): boolean {
  const count = text.length - text.replace(binaryCharacters, "").length;
  return count > 1 && count > text.length / 100;
}
