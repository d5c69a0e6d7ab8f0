// Sends the audit log to an external system in ordered batches, each confirmed before the next is sent.
import type { AuditRecord } from "../core/records/audit.ts";
import { prunedSeq } from "./entry.ts";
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
  close(): Promise<void>;
}

export interface Shipment {
  readonly lines: Lines;
  /** The last record that arrived before, or -1. */
  readonly after: number;
  readonly sink: LogSink;
  /** Called after each answered batch. The caller saves its position here. */
  readonly arrived: (batch: Pick<Batch, "first" | "last">, refused: RefusedRecords | null) => void;
}

const maxBatchRecords = 500;
const maxBatchBytes = 1_000_000;

/**
 * Returns how many records were sent. A batch that arrived before its position was saved is sent again (at least once).
 * Throws on a gap in the record numbers, so that a gap is never shipped unnoticed.
 */
export async function shipLog({ lines, after, sink, arrived }: Shipment): Promise<number> {
  let sent = 0;
  let records: ShippedRecord[] = [];
  let bytes = 0;
  let seq = -1;
  const flush = async (): Promise<void> => {
    const [first] = records;
    if (first === undefined) return;
    const batch = { first: first.seq, last: seq };
    arrived(batch, await sink.send({ ...batch, records }));
    sent += records.length;
    records = [];
    bytes = 0;
  };
  for await (const line of lines) {
    const pruned = prunedSeq(line);
    const record = pruned === null ? (JSON.parse(line) as AuditRecord) : null;
    if ((record?.seq ?? pruned) !== seq + 1)
      throw new Error(`entry ${seq + 1} of the audit log is missing: nothing after it was sent`);
    seq += 1;
    if (seq <= after) continue;
    records.push({ seq, record, line });
    bytes += Buffer.byteLength(line);
    if (records.length >= maxBatchRecords || bytes >= maxBatchBytes) await flush();
  }
  if (seq < after)
    throw new Error(
      `${after + 1} entries were sent already, but the log holds ${seq + 1}. Is this another log? Then use another --state FILE`,
    );
  await flush();
  return sent;
}
