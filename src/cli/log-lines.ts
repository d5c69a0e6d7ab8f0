// Buffers log lines so that a slow reader never blocks the bot, and counts the lines that are lost.

export interface LineBuffer {
  /** Never throws and never blocks. */
  write(line: string): void;
  /** How many lines could not be written since the process began. */
  lost(): number;
  /** Resolves with true if every line was written or lost before the timeout. */
  flush(timeoutMs: number): Promise<boolean>;
}

/** Writes a chunk, and reports any error and how many bytes were written. */
export type WriteChunk = (piece: Buffer, done: (error: Error | null, bytesWritten: number) => void) => void;

export interface LineBufferOptions {
  readonly put: WriteChunk;
  /** Called with the number of lost lines when writing works again. */
  readonly recovered: (lost: number) => void;
  /** Lines that would overflow this buffer size are dropped. */
  readonly maxWaitingBytes?: number;
}

/** This holds roughly ten thousand lines. */
const defaultMaxWaitingBytes = 4 * 1024 * 1024;
/** The capacity of a Linux pipe. */
const chunkBytes = 64 * 1024;
const newline = "\n".charCodeAt(0);

export function createLineBuffer({
  put,
  recovered,
  maxWaitingBytes = defaultMaxWaitingBytes,
}: LineBufferOptions): LineBuffer {
  const waiting: Buffer[] = [];
  const flushListeners = new Set<() => void>();
  let waitingBytes = 0;
  let isWriting = false;
  let isMidLine = false;
  let lost = 0;
  let unreported = 0;

  const countLost = (lines: number): void => {
    lost += lines;
    unreported += lines;
  };
  const onWritten = (lines: Buffer, error: Error | null, bytes: number): void => {
    if (bytes > 0) isMidLine = lines[bytes - 1] !== newline;
    if (error !== null) countLost(countLines(lines.subarray(bytes)));
    if (error !== null || unreported === 0) return;
    const count = unreported;
    unreported = 0;
    recovered(count);
  };
  const writeNext = (): void => {
    if (isWriting) return;
    const lines = Buffer.concat(takeChunk(waiting));
    if (lines.length === 0) {
      for (const notify of flushListeners) notify();
      return;
    }
    waitingBytes -= lines.length;
    isWriting = true;
    // A line that a full disk cut off must not merge with the next line.
    const prefixBytes = isMidLine ? 1 : 0;
    put(isMidLine ? Buffer.concat([Buffer.of(newline), lines]) : lines, (error, bytes) => {
      isWriting = false;
      if (bytes > 0) isMidLine = false;
      onWritten(lines, error, Math.max(0, bytes - prefixBytes));
      writeNext();
    });
  };
  return {
    write(line) {
      const bytes = Buffer.from(line);
      if (waitingBytes + bytes.length > maxWaitingBytes) return countLost(1);
      waiting.push(bytes);
      waitingBytes += bytes.length;
      writeNext();
    },
    lost: () => lost,
    flush: (timeoutMs) =>
      new Promise((resolve) => {
        if (!isWriting) return resolve(true);
        const end = (isFlushed: boolean) => (): void => {
          clearTimeout(timer);
          flushListeners.delete(onFlushed);
          resolve(isFlushed);
        };
        const onFlushed = end(true);
        const timer = setTimeout(end(false), timeoutMs);
        flushListeners.add(onFlushed);
      }),
  };
}

/** Removes and returns as many whole lines as fit into a chunk, and at least one. */
function takeChunk(waiting: Buffer[]): readonly Buffer[] {
  let bytes = 0;
  const overflowIndex = waiting.findIndex((line) => {
    bytes += line.length;
    return bytes > chunkBytes;
  });
  return waiting.splice(0, overflowIndex === -1 ? waiting.length : Math.max(1, overflowIndex));
}

function countLines(bytes: Buffer): number {
  return bytes.reduce((count, byte) => (byte === newline ? count + 1 : count), 0);
}
