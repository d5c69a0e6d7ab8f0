// Reads the list of files in a host's ZIP archive, which is untrusted.

import { setImmediate } from "node:timers/promises";
import { promisify } from "node:util";
import { inflateRaw, inflateRawSync } from "node:zlib";
import { type Entry, Uint8ArrayReader, ZipReader } from "@zip.js/zip.js";
import { modes } from "./host.ts";

export interface ArchivedFile {
  /** The path without the archive's top folder. It is not validated. */
  readonly path: string;
  readonly mode: string;
  readonly size: number;
  /** Throws for a file that is larger than it declares. */
  content(): Promise<Buffer>;
}

/** Inflating this much takes less time than handing it to another thread. */
const smallBytes = 65_536;

/** Throws for a damaged archive. */
export async function* readArchiveFiles(zip: Buffer): AsyncGenerator<ArchivedFile> {
  const bytes = new Uint8Array(zip.buffer, zip.byteOffset, zip.length);
  const reader = new ZipReader(new Uint8ArrayReader(bytes), { useWebWorkers: false, filenameEncoding: "utf-8" });
  let count = 0;
  for await (const entry of reader.getEntriesGenerator()) {
    if (++count % 200 === 0) await setImmediate();
    if (entry.directory) continue;
    const path = entry.filename.slice(entry.filename.indexOf("/") + 1);
    yield { path, mode: entryMode(entry), size: entry.uncompressedSize, content: () => inflateEntry(zip, entry) };
  }
}

function entryMode({ externalFileAttributes }: Entry): string {
  const unix = externalFileAttributes >>> 16;
  if ((unix & 0o170000) === 0o120000) return modes.link;
  return (unix & 0o100) === 0 ? modes.file : modes.program;
}

/** zip.js sets up web streams for each file, which is too slow for ten thousand small ones. APPNOTE.TXT 4.3.7 has the header. */
async function inflateEntry(zip: Buffer, entry: Entry): Promise<Buffer> {
  const { offset, compressedSize, uncompressedSize, compressionMethod } = entry;
  const start = offset + 30 + zip.readUInt16LE(offset + 26) + zip.readUInt16LE(offset + 28);
  const packed = zip.subarray(start, start + compressedSize);
  if (compressionMethod === 0) return packed.subarray(0, uncompressedSize);
  const limit = { maxOutputLength: Math.max(1, uncompressedSize) };
  const isSmall = Math.max(compressedSize, uncompressedSize) <= smallBytes;
  return isSmall ? inflateRawSync(packed, limit) : promisify(inflateRaw)(packed, limit);
}
