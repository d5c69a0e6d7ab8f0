// Compresses a recording's chunks in the thread pool. Less data makes each transaction shorter, and votes wait behind those.

import { promisify } from "node:util";
import { brotliCompress, brotliDecompress, constants } from "node:zlib";

/** Each piece of the result costs a round trip to the thread pool. */
const pieceBytes = 256 * 1024;

export function compress(bytes: Uint8Array): Promise<Buffer> {
  const chunkSize = Math.min(bytes.length + 1024, pieceBytes);
  return promisify(brotliCompress)(bytes, { chunkSize, params: { [constants.BROTLI_PARAM_QUALITY]: 0 } });
}

export function decompress(bytes: Uint8Array): Promise<Buffer> {
  const chunkSize = Math.min(8 * bytes.length + 1024, pieceBytes);
  return promisify(brotliDecompress)(bytes, { chunkSize });
}
