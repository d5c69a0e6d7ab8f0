// Recognizes the kubelet's answer for a log that it has removed. It sends the status 200 before it looks for the log, and
// then its error in place of the first line, without a line break (kubernetes pkg/kubelet/kubelet_pods.go).

const removed =
  /^(?:unable to retrieve container logs for [\w-]+:\/\/\w+|failed to (?:try resolving symlinks in path|open log file) "[^"]+": .*no such file or directory)$/;
const maxErrorBytes = 2_048;

/** Returns null for that answer, and otherwise all chunks. If the stream breaks off, reading those throws. */
export async function unlessRemoved(chunks: AsyncIterable<Uint8Array>): Promise<AsyncIterable<Uint8Array> | null> {
  const iterator = chunks[Symbol.asyncIterator]();
  let start = Buffer.alloc(0);
  let rest: AsyncIterator<Uint8Array> = iterator;
  try {
    while (start.length <= maxErrorBytes && !start.includes("\n")) {
      const next = await iterator.next();
      if (next.done && removed.test(start.toString())) return null;
      if (next.done) break;
      start = Buffer.concat([start, next.value]);
    }
  } catch (error) {
    rest = { next: () => Promise.reject(error) };
  }
  return prepend(start, rest);
}

async function* prepend(start: Uint8Array, rest: AsyncIterator<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield start;
  yield* { [Symbol.asyncIterator]: () => rest };
}
