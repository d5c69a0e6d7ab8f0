// Writes a terminal's bytes as the content of a JSON string. It works on bytes, because decoding binary output and
// passing it to JSON.stringify takes several times as long.

/** `\u001b` */
export const maxBytesPerByte = 6;

/** What JSON needs for the character that begins with each byte; null if it stays as it is. */
const escapes: readonly (Uint8Array | null)[] = Array.from({ length: 0x100 }, (_, code) => {
  const written = JSON.stringify(String.fromCharCode(code)).slice(1, -1);
  return written.length === 1 ? null : Buffer.from(written);
});
const isPlain = Uint8Array.from({ length: 0x100 }, (_, code) => (code < 0x80 && escapes[code] === null ? 1 : 0));
const replacement: Uint8Array = Buffer.from("\ufffd");

export interface Written {
  /** Where the written text ends in the target. */
  readonly end: number;
  /** How many bytes were used. The rest is the start of a character. */
  readonly used: number;
}

/** Invalid UTF-8 becomes U+FFFD, as in a `TextDecoder`. The target needs room for `maxBytesPerByte` for each byte. */
export function writeJsonString(bytes: Uint8Array, target: Uint8Array, start: number): Written {
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const targetWords = new DataView(target.buffer, target.byteOffset, target.length);
  const { length: size } = bytes;
  let end = start;
  let used = 0;

  while (used < size) {
    const word = used + 4 <= size ? words.getInt32(used, true) : 0;
    if (isPlainWord(word)) {
      targetWords.setInt32(end, word, true);
      end += 4;
      used += 4;
      continue;
    }

    const byte = bytes[used] ?? 0;
    if (isPlain[byte] === 1) {
      target[end++] = byte;
      used += 1;
      continue;
    }

    const length = validLength(bytes, used);
    const isWhole = length === characterLength(byte);
    const mayGoOn = !isWhole && length > 0 && used + length === size;
    if (mayGoOn) break;

    const substitute = isWhole ? escapes[byte] : replacement;
    end = substitute ? copy(substitute, 0, substitute.length, target, end) : copy(bytes, used, length, target, end);
    used += Math.max(length, 1);
  }

  return { end, used };
}

/** Tests four bytes at once. A byte's top bit is set if it is not ASCII, or by the borrow of a control character, `"` or `\`. */
function isPlainWord(word: number): boolean {
  const quotes = (word ^ 0x22222222) - 0x01010101;
  const backslashes = (word ^ 0x5c5c5c5c) - 0x01010101;
  return ((word | (word - 0x20202020) | quotes | backslashes) & 0x80808080) === 0;
}

/** Returns the end in the target. `set` costs more than this loop for so few bytes. */
function copy(source: Uint8Array, from: number, length: number, target: Uint8Array, start: number): number {
  for (let index = 0; index < length; index += 1) target[start + index] = source[from + index] ?? 0;
  return start + length;
}

/** The length of the character that begins with this byte; -1 if none does. */
function characterLength(first: number): number {
  if (first < 0x80) return 1;
  if (first < 0xc2 || first > 0xf4) return -1;
  if (first < 0xe0) return 2;
  return first < 0xf0 ? 3 : 4;
}

/** How many bytes from `start` on belong to one character (Unicode, table 3-7). */
function validLength(bytes: Uint8Array, start: number): number {
  const first = bytes[start] ?? 0;
  const wanted = characterLength(first);
  if (wanted <= 1) return Math.max(wanted, 0);
  if (!isSecondByte(first, bytes[start + 1] ?? 0)) return 1;

  let length = 2;
  while (length < wanted && ((bytes[start + length] ?? 0) & 0xc0) === 0x80) length += 1;
  return length;
}

/** The narrower ranges exclude overlong forms, surrogates, and what lies beyond U+10FFFF. */
function isSecondByte(first: number, second: number): boolean {
  if (first === 0xe0) return second >= 0xa0 && second <= 0xbf;
  if (first === 0xed) return second >= 0x80 && second <= 0x9f;
  if (first === 0xf0) return second >= 0x90 && second <= 0xbf;
  if (first === 0xf4) return second >= 0x80 && second <= 0x8f;
  return second >= 0x80 && second <= 0xbf;
}
