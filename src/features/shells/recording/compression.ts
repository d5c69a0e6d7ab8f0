// Compresses a recording's chunks in the thread pool. Less data makes each transaction shorter, and votes wait behind those.

import { once } from "node:events";
import { promisify } from "node:util";
import { brotliDecompress, constants, createBrotliCompress } from "node:zlib";
import { free } from "../../../core/free-buffer.ts";

/** Each piece of the result costs a round trip to the thread pool. */
const pieceBytes = 256 * 1024;

/** `brotliCompress` would leave its buffers to the collector, which then goes through the whole heap again and again. */
export async function compress(bytes: Uint8Array): Promise<Buffer> {
  const chunkSize = Math.min(bytes.length + 1024, pieceBytes);
  const compressor = createBrotliCompress({ chunkSize, params: { [constants.BROTLI_PARAM_QUALITY]: 0 } });
  const pieces: Buffer[] = [];
  compressor.on("data", (piece: Buffer) => pieces.push(piece)).end(bytes);
  await once(compressor, "end");

  const compressed = Buffer.concat(pieces);
  // A buffer of another size is Node's pool.
  for (const { buffer } of pieces) if (buffer.byteLength === chunkSize) free(new Uint8Array(buffer));
  return compressed;
}

export function decompress(bytes: Uint8Array): Promise<Buffer> {
  const chunkSize = Math.min(8 * bytes.length + 1024, pieceBytes);
  return promisify(brotliDecompress)(bytes, { chunkSize });
}
