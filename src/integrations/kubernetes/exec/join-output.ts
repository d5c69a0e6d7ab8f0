// Joins the output that arrives in one turn of the event loop. A pty sends a flood in pieces of a few kilobytes, and
// passing each on by itself costs more than its bytes do. There is no timer, so the echo of a key does not wait.

const maxJoinedBytes = 64 * 1024;

export interface JoinedOutput {
  /** Copies the bytes. */
  add(bytes: Uint8Array): void;
  /** Passes on what waits, without waiting for the end of the turn. */
  flush(): void;
}

/** The bytes that `onOutput` gets are overwritten after the call. */
export function joinOutput(onOutput: (bytes: Uint8Array) => void): JoinedOutput {
  const joined = Buffer.allocUnsafeSlow(maxJoinedBytes);
  let length = 0;

  const flush = (): void => {
    const bytes = joined.subarray(0, length);
    length = 0;
    if (bytes.length > 0) onOutput(bytes);
  };

  const add = (bytes: Uint8Array): void => {
    if (length + bytes.length > maxJoinedBytes) flush();
    if (bytes.length > maxJoinedBytes) {
      onOutput(bytes);
      return;
    }

    if (length === 0) setImmediate(flush);
    joined.set(bytes, length);
    length += bytes.length;
  };

  return { add, flush };
}
