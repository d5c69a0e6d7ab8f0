// Finds the audit records that an export has not sent yet, and checks that the log is the one that it sent before.
import type { AuditRecord } from "../core/records/audit.ts";
import { prunedLeaf, prunedSeq } from "./entry.ts";
import { leafHash } from "./tree.ts";
import type { Lines } from "./verify.ts";

export interface ShippedRecord {
  readonly seq: number;
  /** null if it was pruned before it was sent. Only its leaf is left. */
  readonly record: AuditRecord | null;
  /** The canonical line: the bytes that are hashed and proved. */
  readonly line: string;
}

/** The last record that arrived. */
export interface Position {
  /** Its number, or -1 if none has arrived. */
  readonly last: number;
  /** Its leaf hash in hex, which pruning keeps. State files from before 0.4.0 have none. */
  readonly leaf?: string;
}

const otherLogAdvice =
  "Was the store restored, or is this another log? Then send the whole log again: use another --state FILE, or in the " +
  "chart raise auditExport.generation. For S3, also use a new prefix, or earlier objects are overwritten";

/** Throws on a gap, and if the log is not the one that was sent: a restored log uses the same numbers for other records. */
export async function* recordsAfter(lines: Lines, after: Position): AsyncGenerator<ShippedRecord> {
  const latestStart = Math.max(after.last, 0);
  let previous: number | null = null;

  for await (const line of lines) {
    const shipped = parseLine(line);
    const { seq } = shipped;
    const expected: number = previous === null ? latestStart : previous + 1;
    const startsEarlier = previous === null && seq < latestStart;
    if (seq !== expected && !startsEarlier)
      throw new Error(`entry ${expected} of the audit log is missing: nothing after it was sent`);

    const isReplaced = seq === after.last && after.leaf !== undefined && after.leaf !== leafOf(line);
    if (isReplaced) throw new Error(`entry ${seq} of the audit log is not the one that was sent. ${otherLogAdvice}`);

    previous = seq;
    if (seq > after.last) yield shipped;
  }

  if ((previous ?? -1) >= after.last) return;
  const held = previous === null ? "fewer" : previous + 1;
  throw new Error(`${after.last + 1} entries were sent already, but the log holds ${held}. ${otherLogAdvice}`);
}

function parseLine(line: string): ShippedRecord {
  const pruned = prunedSeq(line);
  if (pruned !== null) return { seq: pruned, record: null, line };

  const record = JSON.parse(line) as AuditRecord;
  return { seq: record.seq, record, line };
}

export const leafOf = (line: string): string => (prunedLeaf(line) ?? leafHash(line)).toString("hex");
