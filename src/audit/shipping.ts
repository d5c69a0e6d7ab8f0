// Sends the audit log to an external system in ordered batches, and reports how far it has arrived.
import { leafOf, type Position, recordsAfter, type ShippedRecord } from "./unsent.ts";
import type { Lines } from "./verify.ts";

export interface Batch {
  readonly first: number;
  readonly last: number;
  readonly records: readonly ShippedRecord[];
  /** No batch follows in this run. */
  readonly isLast: boolean;
}

/** Records that the receiver rejected permanently. The receiver does not say which ones of the batch they are. */
export interface RefusedRecords {
  readonly count: number;
  /** The receiver's own message; "" for none. */
  readonly why: string;
}

type Receipt =
  | { readonly kind: "confirmed"; readonly refused: RefusedRecords | null }
  /** The receiver neither confirmed the batch nor broke off. It counts as sent. */
  | { readonly kind: "unconfirmed" }
  /** The receipt of a later batch will cover this one. Never for the last batch. */
  | { readonly kind: "pending" };

export interface LogSink {
  /** A name to show to people. */
  readonly title: string;
  /** Sending a batch twice does no harm. Throws if the batch was not accepted, so that it is sent again. */
  send(batch: Batch): Promise<Receipt>;
}

export interface Shipment {
  /** They begin with the last record that arrived, or earlier. */
  readonly lines: Lines;
  readonly after: Position;
  readonly sink: LogSink;
  /** Called for each range of records that counts as sent. The caller saves its position here. */
  readonly arrived: (range: { readonly first: number } & Required<Position>, refused: RefusedRecords | null) => void;
}

/** Counts of records. */
export interface Shipped {
  readonly sent: number;
  readonly unconfirmed: number;
}

const maxBatchRecords = 500;
const maxBatchBytes = 1_000_000;

/** A batch that arrived before its position was saved is sent again (at least once). */
export async function shipLog({ lines, after, sink, arrived }: Shipment): Promise<Shipped> {
  let first = after.last + 1;
  let unconfirmed = 0;

  for await (const batch of inBatches(recordsAfter(lines, after))) {
    const receipt = await sink.send(batch);
    if (receipt.kind === "pending") continue;

    const { last, records } = batch;
    const leaf = leafOf(records.at(-1)?.line ?? "");
    arrived({ first, last, leaf }, receipt.kind === "confirmed" ? receipt.refused : null);
    if (receipt.kind === "unconfirmed") unconfirmed += last + 1 - first;
    first = last + 1;
  }

  return { sent: first - (after.last + 1), unconfirmed };
}

async function* inBatches(all: AsyncIterable<ShippedRecord>): AsyncGenerator<Batch> {
  let records: ShippedRecord[] = [];
  let bytes = 0;
  let last = -1;
  const toBatch = (isLast: boolean): Batch => ({ first: last + 1 - records.length, last, records, isLast });

  for await (const record of all) {
    if (records.length >= maxBatchRecords || bytes >= maxBatchBytes) {
      yield toBatch(false);
      records = [];
      bytes = 0;
    }
    records.push(record);
    bytes += Buffer.byteLength(record.line);
    last = record.seq;
  }

  if (records.length > 0) yield toBatch(true);
}
