// Builds an inclusion proof for each audit record of one request, against the newest checkpoint.

import type { RequestId } from "../core/ids.ts";
import type { AuditRecord } from "../core/records/audit.ts";
import { type Checkpoint, openCheckpoint } from "./checkpoint.ts";
import { prunedLeaf } from "./entry.ts";
import type { Verifier } from "./note.ts";
import { tlogProof } from "./proof.ts";
import { leafHash, MerkleTree } from "./tree.ts";
import type { Lines } from "./verify.ts";

interface ProvedRecord {
  readonly seq: number;
  readonly code: string;
  /** The record as exported. */
  readonly line: string;
  /** The text of a `.tlog-proof` file. */
  readonly proof: string;
}

export type ProveResult =
  | {
      readonly kind: "proved";
      readonly records: readonly ProvedRecord[];
      /** Records of the request that no checkpoint covers yet. */
      readonly uncovered: number;
    }
  | { readonly kind: "refused"; readonly why: string };

/** Reads the log once. Refuses if no checkpoint is valid, or if the log's root differs from the checkpoint's. */
export async function proveRequest(input: {
  readonly request: RequestId;
  readonly lines: Lines;
  readonly checkpoints: readonly string[];
  readonly verifier: Verifier;
}): Promise<ProveResult> {
  const newest = largestCheckpoint(input.checkpoints, input.verifier);
  if (newest === null) return { kind: "refused", why: "no checkpoint of this log is signed with this key" };
  const tree = new MerkleTree();
  const found: { readonly record: AuditRecord; readonly line: string }[] = [];
  let pruned = 0;
  for await (const line of input.lines) {
    const entry = parseLine(line);
    if (entry.record === null) pruned += 1;
    else if (entry.record.request === input.request) found.push({ record: entry.record, line });
    if (tree.size < newest.checkpoint.size) tree.append(entry.leaf);
  }
  const { size, root } = newest.checkpoint;
  if (tree.size < size || !tree.root(size).equals(root)) {
    return {
      kind: "refused",
      why: `the log does not match its checkpoint of ${size} entries. Find out why: countersign audit verify`,
    };
  }
  if (found.length === 0)
    return { kind: "refused", why: `the log has no entry about ${input.request}${formatPrunedHint(pruned)}` };
  const covered = found.filter(({ record }) => record.seq < size);
  const records = covered.map(({ record, line }) => ({
    seq: record.seq,
    code: record.code,
    line,
    proof: tlogProof(tree, { index: record.seq, size, note: newest.note }),
  }));
  return { kind: "proved", records, uncovered: found.length - covered.length };
}

function parseLine(line: string): { readonly record: AuditRecord | null; readonly leaf: Buffer } {
  const leaf = prunedLeaf(line);
  return leaf === null ? { record: JSON.parse(line) as AuditRecord, leaf: leafHash(line) } : { record: null, leaf };
}

function formatPrunedHint(pruned: number): string {
  if (pruned === 0) return "";
  return `; ${pruned} entries were pruned: name the archive that has their content with --archive DIR, or use proofs made earlier`;
}

function largestCheckpoint(
  notes: readonly string[],
  verifier: Verifier,
): { readonly note: string; readonly checkpoint: Checkpoint } | null {
  let best: { readonly note: string; readonly checkpoint: Checkpoint } | null = null;
  for (const note of notes) {
    const opened = openCheckpoint(note, verifier);
    if (opened.kind === "bad") continue;
    if (best === null || opened.checkpoint.size > best.checkpoint.size) best = { note, checkpoint: opened.checkpoint };
  }
  return best;
}
