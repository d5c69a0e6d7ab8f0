// What is kept of the log's tree, so that a start does not read the log from its beginning: believed only under a checkpoint outside.
import { type Json, type JsonObject, textAt } from "../core/json/json.ts";
import { blockRecords } from "./block-tree.ts";
import type { Verifier } from "./note.ts";
import { hashBytes } from "./tree.ts";

export interface KeptTree {
  /** The roots of the log's first whole blocks. */
  readonly blocks: readonly Buffer[];
  /** The hash of the last record in them; null when its words were pruned. */
  readonly previous: string | null;
}

export const sizeOf = ({ blocks }: Pick<KeptTree, "blocks">): number => blocks.length * blockRecords;

/** Null where nothing is kept, or it is of another key or in another form: then the log is read whole. */
export function keptTreeIn(kept: Json | null, { name, id }: Verifier): KeptTree | null {
  const roots = Buffer.from(textAt(kept, "blocks"), "base64");
  if (roots.length === 0 || roots.length % hashBytes !== 0) return null;
  if (textAt(kept, "key") !== `${name}+${id}`) return null;
  const blocks = Array.from({ length: roots.length / hashBytes }, (_, number) =>
    roots.subarray(number * hashBytes, (number + 1) * hashBytes),
  );
  return { blocks, previous: textAt(kept, "previous") || null };
}

export function keptTreeJson({ blocks, previous }: KeptTree, { name, id }: Verifier): JsonObject {
  return { blocks: Buffer.concat(blocks).toString("base64"), previous, key: `${name}+${id}` };
}
