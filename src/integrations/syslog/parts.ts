// Splits a line of the audit log that is too long for one syslog message.
// Each part is JSON and names its place, since servers drop the structured data when they write a file.
import { hash } from "node:crypto";

/** Returns the line itself if it fits. Otherwise the parts' `text`, joined in order, is the line, and `sha256` its hash. */
export function splitLine(seq: number, line: string, maxBytes: number): readonly string[] {
  if (Buffer.byteLength(line) <= maxBytes) return [line];

  const sha256 = hash("sha256", line);
  const format = (part: number, parts: number, text: string): string =>
    JSON.stringify({ seq, part, parts, sha256, text });
  // No line has more parts than characters.
  const texts = splitText(line, maxBytes - format(line.length, line.length, "").length);
  return texts.map((text, index) => format(index + 1, texts.length, text));
}

/** Splits between characters. Each piece takes at most `maxBytes` between the quotes of a JSON string. */
function splitText(text: string, maxBytes: number): readonly string[] {
  const pieces: string[] = [];
  let piece = "";
  let bytes = 0;
  for (const character of text) {
    const size = Buffer.byteLength(JSON.stringify(character)) - 2;
    if (bytes + size > maxBytes) {
      pieces.push(piece);
      piece = "";
      bytes = 0;
    }
    piece += character;
    bytes += size;
  }
  return [...pieces, piece];
}
