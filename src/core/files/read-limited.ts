// Reads a file that the configuration or a flag names, up to a limit.
import { closeSync, openSync, readSync } from "node:fs";

export const mebibyte = 2 ** 20;

/** Throws as `readFileSync` does, and with the code EFBIG. It counts what it reads, since a pipe has no size. */
export function readLimited(file: string, maxBytes = 16 * mebibyte): Buffer {
  const descriptor = openSync(file, "r");
  try {
    const chunks: Buffer[] = [];
    for (let size = 0; size <= maxBytes;) {
      const chunk = Buffer.allocUnsafe(65_536);
      const length = readSync(descriptor, chunk);
      if (length === 0) return Buffer.concat(chunks);
      chunks.push(chunk.subarray(0, length));
      size += length;
    }
    throw Object.assign(new Error(`${file} is larger than ${maxBytes / mebibyte} MiB`), { code: "EFBIG" });
  } finally {
    closeSync(descriptor);
  }
}
