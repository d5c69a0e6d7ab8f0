// Sends the audit log to an external system in ordered batches, each confirmed before the next is sent.
import type { AuditRecord } from "../core/records/audit.ts";
import { prunedLeaf, prunedSeq } from "./entry.ts";
import { leafHash } from "./tree.ts";
import type { Lines } from "./verify.ts";

interface ShippedRecord {
  readonly seq: number;
  /** null if it was pruned before it was sent. Only its leaf is left. */
  readonly record: AuditRecord | null;
  /** The canonical line: the bytes that are hashed and proved. */
  readonly line: string;
}

interface Batch {
  readonly first: number;
  readonly last: number;
  readonly records: readonly ShippedRecord[];
}

/** Records that the receiver rejected permanently. The receiver does not say which ones of the batch they are. */
export interface RefusedRecords {
  readonly count: number;
  /** The receiver's own message; "" for none. */
  readonly why: string;
}

export interface LogSink {
  /** A name to show to people. */
  readonly title: string;
  /**
   * Resolves once the receiver has answered, with the records that it rejected permanently, or null. Sending a batch
   * twice does no harm. Throws if the batch was not accepted, so that it is sent again.
   */
  send(batch: Batch): Promise<RefusedRecords | null>;
}

/** The last record that arrived. */
export interface Position {
  /** Its number, or -1 if none has arrived. */
  readonly last: number;
  /** Its leaf hash in hex, which pruning keeps. State files from before 0.4.0 have none. */
  readonly leaf?: string;
}

export interface Shipment {
  /** They begin with the last record that arrived, or earlier. */
  readonly lines: Lines;
  readonly after: Position;
  readonly sink: LogSink;
  /** Called after each answered batch. The caller saves its position here. */
  readonly arrived: (batch: { readonly first: number } & Required<Position>, refused: RefusedRecords | null) => void;
}

const maxBatchRecords = 500;
const maxBatchBytes = 1_000_000;

/** Returns how many records were sent. A batch that arrived before its position was saved is sent again (at least once). */
export async function shipLog({ lines, after, sink, arrived }: Shipment): Promise<number> {
  let sent = 0;
  let records: ShippedRecord[] = [];
  let bytes = 0;

  const flush = async (): Promise<void> => {
    const first = records[0];
    const last = records.at(-1);
    if (first === undefined || last === undefined) return;

    const refused = await sink.send({ first: first.seq, last: last.seq, records });
    arrived({ first: first.seq, last: last.seq, leaf: leafOf(last.line) }, refused);
    sent += records.length;
    records = [];
    bytes = 0;
  };

  for await (const record of recordsAfter(lines, after)) {
    records.push(record);
    bytes += Buffer.byteLength(record.line);
    if (records.length >= maxBatchRecords || bytes >= maxBatchBytes) await flush();
  }
  await flush();
  return sent;
}

const otherLogAdvice = "Was the store restored, or is this another log? Then use another --state FILE";

/** Throws on a gap, and if the log is not the one that was sent: a restored log uses the same numbers for other records. */
async function* recordsAfter(lines: Lines, after: Position): AsyncGenerator<ShippedRecord> {
  let previous: number | null = null;

  for await (const line of lines) {
    const shipped = parseLine(line);
    const { seq } = shipped;
    const expected: number = previous === null ? Math.min(seq, Math.max(after.last, 0)) : previous + 1;
    if (seq !== expected) throw new Error(`entry ${expected} of the audit log is missing: nothing after it was sent`);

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

const leafOf = (line: string): string => (prunedLeaf(line) ?? leafHash(line)).toString("hex");
