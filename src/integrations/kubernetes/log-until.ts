// Ends a log at a time. The API server can only begin one at a time, so the lines come with their timestamps.

const [lineFeed, space] = [0x0a, 0x20];
/** RFC 3339 with nanoseconds and an offset has 35 characters. */
const maxStampBytes = 40;

/**
 * Yields the lines before `untilMs` and stops at the first later one. They keep their timestamps only on request.
 * A line without a timestamp, such as an error of the kubelet, is kept whole.
 */
export async function* linesUntil(
  chunks: AsyncIterable<Uint8Array>,
  untilMs: number,
  { timestamps = false }: { readonly timestamps?: boolean } = {},
): AsyncGenerator<Uint8Array> {
  let held: Buffer = Buffer.alloc(0);
  let isLineStart = true;
  for await (const chunk of chunks) {
    const bytes = Buffer.concat([held, chunk]);
    const kept: Buffer[] = [];
    let at = 0;
    while (at < bytes.length) {
      const lineEnd = bytes.indexOf(lineFeed, at);
      // The rest of the timestamp may be in the next chunk.
      if (isLineStart && lineEnd === -1 && bytes.length - at < maxStampBytes) break;
      const end = lineEnd === -1 ? bytes.length : lineEnd + 1;
      const line = isLineStart ? withoutStamp(bytes.subarray(at, end), untilMs) : bytes.subarray(at, end);
      if (line === null) return yield Buffer.concat(kept);
      kept.push(timestamps ? bytes.subarray(at, end) : line);
      [at, isLineStart] = [end, lineEnd !== -1];
    }
    held = bytes.subarray(at);
    yield Buffer.concat(kept);
  }
  const last = withoutStamp(held, untilMs);
  if (last !== null) yield timestamps ? held : last;
}

/** Returns null for a line that is too late. */
function withoutStamp(line: Buffer, untilMs: number): Buffer | null {
  const length = line.subarray(0, maxStampBytes).indexOf(space);
  const stamp = line.toString("latin1", 0, Math.max(0, length));
  const ms = /^\d{4}-\d\d-\d\dT/.test(stamp) ? Date.parse(stamp) : Number.NaN;
  if (Number.isNaN(ms)) return line;
  return ms < untilMs ? line.subarray(length + 1) : null;
}
