// Keeps the last lines of a log of any length, and only the start of a line that is too long.

import { StringDecoder } from "node:string_decoder";
import { toText } from "../../core/free-buffer.ts";
import type { Redact } from "../../core/secrets/redact-output.ts";

export interface LineLimits {
  readonly maxBytes: number;
  readonly maxLineBytes: number;
}

interface Line {
  readonly parts: Uint8Array[];
  /** The length including the line break. */
  length: number;
  kept: number;
}

/** Redaction recognises a secret within this many bytes of its start, so more is kept than is shown. */
const marginBytes = 4_096;
const lineBreak = 0x0a;

export class LastLines {
  readonly #limits: LineLimits;
  readonly #redact: Redact;
  /** A log within both limits loses nothing, so it is split into lines only once it is longer. null from then on. */
  #unsplit: Uint8Array[] | null = [];
  #unsplitBytes = 0;
  #lines: Line[] = [];
  #first = 0;
  #bytes = 0;
  #isOpen = false;
  hasDropped = false;

  constructor(limits: LineLimits, redact: Redact) {
    this.#limits = limits;
    this.#redact = redact;
  }

  add(chunk: Uint8Array): void {
    const chunks = this.#unsplit ?? [];
    chunks.push(chunk);
    this.#unsplitBytes += chunk.length;
    if (this.#unsplitBytes <= Math.min(this.#limits.maxBytes, this.#limits.maxLineBytes)) return;

    this.#unsplit = null;
    for (const one of chunks) this.#split(one);
  }

  #split(chunk: Uint8Array): void {
    for (let from = 0; from < chunk.length;) {
      const end = chunk.indexOf(lineBreak, from) + 1;
      this.#append(chunk.subarray(from, end || chunk.length));
      this.#isOpen = end === 0;
      from = end || chunk.length;
    }
    this.#lines = this.#lines.slice(this.#first);
    this.#first = 0;
  }

  get count(): number {
    return this.#unsplit === null ? this.#lines.length : countLines(this.#unsplit);
  }

  get shortened(): number {
    return this.#lines.filter((line) => this.#isTooLong(line)).length;
  }

  get text(): string {
    if (this.shortened === 0)
      return toText(Buffer.concat(this.#unsplit ?? this.#lines.flatMap(({ parts }) => parts)), "utf8");
    return this.#lines
      .map((line) => (this.#isTooLong(line) ? this.#truncate(line) : Buffer.concat(line.parts).toString("utf8")))
      .join("");
  }

  #append(part: Uint8Array): void {
    const { maxBytes, maxLineBytes } = this.#limits;
    const line = (this.#isOpen ? this.#lines.at(-1) : undefined) ?? { parts: [], length: 0, kept: 0 };
    if (!this.#isOpen) this.#lines.push(line);
    const kept = part.subarray(0, maxLineBytes + marginBytes - line.kept);
    if (kept.length > 0) line.parts.push(kept);
    this.#bytes -= this.#sizeOf(line);
    line.length += part.length;
    line.kept += kept.length;
    this.#bytes += this.#sizeOf(line);
    for (; this.#bytes > maxBytes && this.#first < this.#lines.length - 1; this.#first += 1) {
      this.#bytes -= this.#sizeOf(this.#lines[this.#first]);
      this.hasDropped = true;
    }
  }

  #sizeOf(line: Line | undefined): number {
    return Math.min(line?.length ?? 0, this.#limits.maxLineBytes);
  }

  #isTooLong(line: Line): boolean {
    return line.length > line.kept;
  }

  /** A secret that is cut in half is not recognised, so the end of the kept text is never returned. */
  #truncate({ parts, length }: Line): string {
    const redacted = Buffer.from(this.#redact(Buffer.concat(parts).toString("utf8")));
    // The decoder holds back a character that is cut in two.
    const start = new StringDecoder().write(redacted.subarray(0, -marginBytes));
    return `${start}… (the start of a line of at least ${length - 1} bytes)\n`;
  }
}

/** The last line counts without its line break too. */
function countLines(chunks: readonly Uint8Array[]): number {
  const lastByte = chunks.findLast(({ length }) => length > 0)?.at(-1) ?? lineBreak;
  let count = lastByte === lineBreak ? 0 : 1;
  for (const chunk of chunks)
    for (let at = chunk.indexOf(lineBreak); at !== -1; at = chunk.indexOf(lineBreak, at + 1)) count += 1;
  return count;
}
