// Frees a buffer at once. Buffers are outside the heap, and V8 lets some 64 MB of dead ones gather before it collects.

/** The buffer is empty afterwards. A part of a larger buffer, such as Node's pool, has other users, and stays. */
export function free({ buffer, length }: Uint8Array): void {
  if (buffer instanceof ArrayBuffer && length > 0 && length === buffer.byteLength) buffer.transfer(0);
}

/** Runs synchronous work whose buffers must be freed. Otherwise Node takes those of up to 32 KiB from its pool. */
export function withoutPool<T>(work: () => T): T {
  const { poolSize } = Buffer;
  Buffer.poolSize = 0;
  try {
    return work();
  } finally {
    Buffer.poolSize = poolSize;
  }
}

/** Decodes the bytes, and frees them. */
export function toText(bytes: Buffer, encoding: BufferEncoding): string {
  const text = bytes.toString(encoding);
  free(bytes);
  return text;
}
