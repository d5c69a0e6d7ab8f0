// Caches the audit log's Merkle block roots, so that start-up need not read the whole log.
// The cache is trusted only where an external checkpoint covers it.
import { type Json, type JsonObject, textAt } from "../core/json/json.ts";
import { blockRecords } from "./block-tree.ts";
import type { Verifier } from "./note.ts";
import { hashBytes } from "./tree.ts";

export interface CachedTree {
  /** The roots of the log's first full blocks. */
  readonly blocks: readonly Buffer[];
  /** The hash of their last record; null if that record was pruned. */
  readonly previous: string | null;
}

export const treeSize = ({ blocks }: Pick<CachedTree, "blocks">): number => blocks.length * blockRecords;

/** Returns null if the cache is missing, malformed or for another key. Then the whole log is read. */
export function parseCachedTree(cached: Json | null, { name, id }: Verifier): CachedTree | null {
  const roots = Buffer.from(textAt(cached, "blocks"), "base64");
  if (roots.length === 0 || roots.length % hashBytes !== 0) return null;
  if (textAt(cached, "key") !== `${name}+${id}`) return null;
  const blocks = Array.from({ length: roots.length / hashBytes }, (_, number) =>
    roots.subarray(number * hashBytes, (number + 1) * hashBytes),
  );
  return { blocks, previous: textAt(cached, "previous") || null };
}

export function cachedTreeJson({ blocks, previous }: CachedTree, { name, id }: Verifier): JsonObject {
  return { blocks: Buffer.concat(blocks).toString("base64"), previous, key: `${name}+${id}` };
}
