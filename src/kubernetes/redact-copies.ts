// Finds copies of manifests that tools store as text in other objects, even if base64-encoded or compressed.
import { constants, inflateRawSync, unzipSync, zstdDecompressSync } from "node:zlib";

/** The limit for everything that is packed in one text. A larger text is treated as a Secret without being read. */
const maxBytes = 16_000_000;
const maxDepth = 6;
/** No Secret with a value is shorter, however it is packed. */
const minPackedLength = 24;

// Matches a key in JSON, YAML, or either within JSON, where any number of backslashes may precede a quote or a line
// end.
const key = (name: string): string => `(?:^|[\\s{,'"\\\\]|\\\\[nrt])${name}\\\\*["']?\\s*:`;
const apiVersion = new RegExp(key("apiVersion"));
const kind = new RegExp(key("kind"));
const kindSecret = new RegExp(`${key("kind")}\\s*\\\\*["']?Secret(?:List)?(?![A-Za-z])`);
const values = new RegExp(key("(?:data|stringData)"));
/** A step of a patch that a tool keeps, to repeat or to undo it (RFC 6902). */
const patchOfValues = new RegExp(`${key("path")}\\s*\\\\*["']?/(?:data|stringData)(?![A-Za-z])`);
/** Matches base64 on one line, or wrapped as the `base64` command wraps it. */
const packed = /(?:[A-Za-z0-9+/_-]{60,}(?:\s|\\+[nr])+)+[A-Za-z0-9+/_-]*={0,2}|[A-Za-z0-9+/_-]{24,}={0,2}/g;

/** Returns the text and every text packed in it as base64, compressed or not. null if that exceeds the limits. */
export function decodeLayers(text: string): readonly string[] | null {
  if (text.length < minPackedLength) return [];
  const layers: string[] = [];
  let bytes = 0;
  const collect = (layer: string, depth: number): boolean => {
    bytes += layer.length;
    if (bytes > maxBytes || depth > maxDepth) return false;
    layers.push(layer);
    if (!mayPack(layer)) return true;
    for (const [run] of layer.matchAll(packed)) {
      // The next word after wrapped lines may look like their end.
      const inner = unpack(run) ?? unpack(run.replace(/(?:\s|\\+[nr])+\S*$/, ""));
      if (inner === "too large" || (inner !== null && !collect(inner.text, depth + 1))) return false;
    }
    return true;
  };
  return collect(text, 0) ? layers : null;
}

/** Whether the text contains a whole object of any kind, or a patch of a Secret's values. */
export function isManifestText(layer: string): boolean {
  return (apiVersion.test(layer) && kind.test(layer)) || patchOfValues.test(layer);
}

/** Whether the text contains a Secret with its values. */
export function isSecretText(layer: string): boolean {
  return layer.includes("Secret") && kindSecret.test(layer) && values.test(layer);
}

/** Whether the text has a run of base64 characters that is long enough. Few texts do, and the full search is slow. */
function mayPack(text: string): boolean {
  const isLetter = (at: number) => /[A-Za-z0-9+/_-]/.test(text.charAt(at));
  for (let at = minPackedLength - 1; at < text.length; at += minPackedLength) {
    let [from, to] = [at, at];
    while (from > at - minPackedLength && isLetter(from)) from -= 1;
    if (from === at) continue;
    while (to < from + minPackedLength + 1 && isLetter(to)) to += 1;
    if (to - from > minPackedLength) return true;
  }
  return false;
}

function unpack(run: string): { readonly text: string } | "too large" | null {
  const bytes = Buffer.from(run.replace(/\s|\\+[nr]/g, ""), "base64");
  const text = bytes.toString("utf8");
  if (!/[^\P{C}\s]|\uFFFD/u.test(text)) return { text };
  try {
    const inner = decompress(bytes);
    // Hashes, ids and long words are base64 too: they hold no text.
    return inner === null ? null : { text: inner.toString("utf8") };
  } catch (error) {
    return error instanceof RangeError ? "too large" : null;
  }
}

/** Reads gzip (Helm and Rancher), zlib and zstd (libraries) and zip (some operators). Returns null for anything else. */
function decompress(bytes: Buffer): Buffer | null {
  if (bytes.length < 4) return null;
  // Truncated data is read as far as it goes.
  const options = { maxOutputLength: maxBytes, finishFlush: constants.Z_SYNC_FLUSH };
  const start = bytes.readUInt32LE(0);
  if (start === 0x04034b50 && bytes.length > 30)
    return inflateRawSync(bytes.subarray(30 + bytes.readUInt16LE(26) + bytes.readUInt16LE(28)), options);
  if (start === 0xfd2fb528)
    return zstdDecompressSync(bytes, { maxOutputLength: maxBytes, finishFlush: constants.ZSTD_e_flush });
  // RFC 1950, section 2.2: the method is 8, and both bytes together are a multiple of 31.
  const isZlib = ((bytes[0] ?? 0) & 0x0f) === 8 && bytes.readUInt16BE(0) % 31 === 0;
  return isZlib || (start & 0xffff) === 0x8b1f ? unzipSync(bytes, options) : null;
}
