// Decodes UTF-8 or UTF-16 text from files and standard input, and explains bytes that are not text.
import { isUtf8 } from "node:buffer";

export interface TextDecodeProblem {
  readonly kind: "no-text";
  /** The line's number, counted from 1. */
  readonly line: number;
  /** Follows “the file” or its name: `is not UTF-8: …`. */
  readonly message: string;
  readonly hint: string;
}

/**
 * Decodes UTF-8 or UTF-16, detected by the byte-order mark or the first character. The result has LF line ends and no
 * byte-order mark.
 */
export function decodeText(bytes: Uint8Array): string | TextDecodeProblem {
  const encoding = detectEncoding(bytes);
  if (encoding === "utf-8" && !isUtf8(bytes)) return describeInvalidBytes(bytes);
  try {
    return plainLineEnds(new TextDecoder(encoding, { fatal: true }).decode(bytes));
  } catch {
    return notTextProblem(1, "begins as UTF-16 and is damaged", saveAsUtf8);
  }
}

/** For readers that can only throw: the message names the file. */
export function textOrThrow(bytes: Uint8Array, file: string): string {
  const text = decodeText(bytes);
  if (typeof text === "string") return text;
  throw new Error(`${file} ${text.message}. ${text.hint}`);
}

/** Reads a line that a person copied from a message, without the message's quotation marks around it. */
export function readCopiedLine(bytes: Uint8Array, file: string): string {
  return textOrThrow(bytes, file)
    .trim()
    .replace(/^["'“„«]\s*|\s*["'”“»]$/g, "");
}

/** Converts Windows and old Mac line ends to LF. */
function plainLineEnds(text: string): string {
  return text.includes("\r") ? text.replace(/\r\n?/g, "\n") : text;
}

/**
 * A text starts with an ASCII character, so the position of a zero byte gives the byte order of UTF-16 (YAML 1.2,
 * section 5.2).
 */
function detectEncoding([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return "utf-16be";
  return "utf-8";
}

const saveAsUtf8 = "Save it again with the encoding UTF-8.";

function describeInvalidBytes(bytes: Uint8Array): TextDecodeProblem {
  if (bytes[0] === 0x1f && bytes[1] === 0x8b)
    return notTextProblem(1, "is compressed with gzip", "Unpack it first: gunzip FILE.");
  if (bytes.includes(0)) return notTextProblem(1, "is no text", "Hand in a text file.");
  const { line, offset } = findInvalidByte(bytes);
  const byte = bytes[offset] ?? 0;
  const where = `line ${line} holds the byte 0x${byte.toString(16).toUpperCase()} (byte ${offset + 1} of all)`;
  const character = new TextDecoder("windows-1252").decode(Uint8Array.of(byte));
  if (/\p{Cc}/u.test(character)) return notTextProblem(line, `is not UTF-8: ${where}`, saveAsUtf8);
  return notTextProblem(
    line,
    `is not UTF-8 but probably Windows-1252: ${where}, which is “${character}” there`,
    `${saveAsUtf8} Or convert it: iconv -f WINDOWS-1252 -t UTF-8 FILE > NEW-FILE`,
  );
}

/** No multi-byte UTF-8 character contains a newline byte, so each line can be checked separately. */
function findInvalidByte(bytes: Uint8Array): { readonly line: number; readonly offset: number } {
  let [start, line] = [0, 1];
  for (;;) {
    const end = bytes.indexOf(0x0a, start);
    const lineBytes = bytes.subarray(start, end === -1 ? bytes.length : end);
    if (end === -1 || !isUtf8(lineBytes)) return { line, offset: start + invalidOffsetIn(lineBytes) };
    start = end + 1;
    line += 1;
  }
}

function invalidOffsetIn(line: Uint8Array): number {
  let offset = 0;
  for (const character of new TextDecoder("utf-8", { ignoreBOM: true }).decode(line)) {
    const length = Buffer.byteLength(character);
    if (character === "\uFFFD" && !isUtf8(line.subarray(offset, offset + length))) break;
    offset += length;
  }
  return offset;
}

function notTextProblem(line: number, message: string, hint: string): TextDecodeProblem {
  return { kind: "no-text", line, message, hint };
}
