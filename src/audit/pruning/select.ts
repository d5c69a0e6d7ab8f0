// Selects the requests and audit records to prune, page by page, and checks each record against the verified tree.

import type { RequestId } from "../../core/ids.ts";
import type { OldRequest, PrunableCounts } from "../../core/ports/pruning.ts";
import type { Store, StoredLine } from "../../core/ports/store.ts";
import type { AuditRecord } from "../../core/records/audit.ts";
import type { Request } from "../../core/records/request.ts";
import { type BlockTree, LogAlteredError } from "../block-tree.ts";
import { prunedSeq } from "../entry.ts";
import { leafHash } from "../tree.ts";
import { type InUse, isEverPrunable, mayPruneRecord, mayPruneRequest } from "./choose.ts";
import type { PruningScan } from "./progress.ts";

/** How long content is kept; null means forever. */
export interface Retention {
  readonly requestsMs: number;
  readonly recordsMs: number | null;
}

export interface PruningContext {
  readonly store: Pick<Store, "audit" | "requests" | "leftovers">;
  readonly retention: Retention;
  readonly alive: Omit<InUse, "before" | "requests">;
  readonly now: number;
  /** The verified log, and how many of its records an external checkpoint covers. */
  readonly tree: BlockTree;
  readonly vouched: number;
  /** The scan, which knows where earlier prunings ended and records where this one ends. */
  readonly reading: PruningScan;
}

/** The content of one pruning: requests, or records, or other expired rows. */
export interface PruningBatch {
  readonly requests: readonly OldRequest[];
  readonly lines: readonly StoredLine[];
  readonly others: (PrunableCounts & { readonly before: number }) | null;
}

const emptyBatch: PruningBatch = { requests: [], lines: [], others: null };

/** Limits for one pruning. Its record must stay readable, and its content is in memory all at once. */
const maxRequests = 500;
const maxRecords = 5_000;
const pageSize = 500;

/** Requests come first, because a stored request keeps its records. Throws `LogAlteredError`. */
export async function* selectForPruning(context: PruningContext): AsyncGenerator<PruningBatch> {
  const toPrune = new Set<RequestId>();
  for await (const requests of oldRequests(context)) {
    for (const { id } of requests) toPrune.add(id);
    yield { ...emptyBatch, requests };
  }
  const before = context.now - context.retention.requestsMs;
  const others = await context.store.leftovers.count(before);
  if (countOthers(others) > 0) yield { ...emptyBatch, others: { before, ...others } };
  for await (const lines of oldRecords(context, toPrune)) yield { ...emptyBatch, lines };
}

export function countOthers(counts: PrunableCounts): number {
  const { links, delegations, digests, unsent, sent, incidents, slackAnswers } = counts;
  return links + delegations + digests + unsent + sent + incidents + slackAnswers;
}

async function* oldRequests({ store, retention, alive, now }: PruningContext): AsyncGenerator<readonly OldRequest[]> {
  const before = now - retention.requestsMs;
  let after: OldRequest | null = null;
  for (;;) {
    const found: readonly OldRequest[] = await store.requests.over({
      createdBefore: before,
      after,
      limit: maxRequests,
    });
    const chosen = found.filter(({ body }) => mayPruneRequest(JSON.parse(body) as Request, { ...alive, before }));
    if (chosen.length > 0) yield chosen;
    after = found.at(-1) ?? null;
    if (after === null || found.length < maxRequests) return;
  }
}

async function* oldRecords(
  context: PruningContext,
  going: ReadonlySet<RequestId>,
): AsyncGenerator<readonly StoredLine[]> {
  const { retention, now, reading } = context;
  if (retention.recordsMs === null) return;
  const before = now - retention.recordsMs;
  let batch: StoredLine[] = [];
  for (let after = reading.after(-1); ;) {
    const { chosen, last, isLast } = await readPage(context, after, { going, before });
    for (const line of chosen) batch.push(line);
    if (batch.length > 0 && (isLast || batch.length >= maxRecords)) {
      yield batch;
      batch = [];
    }
    if (isLast) return;
    after = reading.after(last);
  }
}

interface Page {
  readonly chosen: readonly StoredLine[];
  /** The number of its last record. */
  readonly last: number;
  /** Nothing prunable comes after it. */
  readonly isLast: boolean;
}

interface PageFilter {
  readonly going: ReadonlySet<RequestId>;
  readonly before: number;
}

/** Reads the page after a record, and notes it in the scan. */
async function readPage(context: PruningContext, after: number, { going, before }: PageFilter): Promise<Page> {
  const { store, vouched, reading } = context;
  const stored = await store.audit.lines({ afterSeq: after, limit: pageSize });
  const fullRecords = stored.filter(({ seq, line }) => seq < vouched && prunedSeq(line) === null).map(parseLine);
  const chosen = await selectPrunable(context, fullRecords, { going, before });
  const last = stored.at(-1)?.seq ?? after;
  const selectedSeqs = new Set(chosen.map(({ seq }) => seq));
  reading.keeps(
    fullRecords.flatMap(({ stored: { seq }, record }) =>
      selectedSeqs.has(seq) || !isEverPrunable(record) ? [] : [seq],
    ),
  );
  const isRecent =
    fullRecords.length > 0 && fullRecords.every(({ record }) => record.at >= before) && reading.isPast(after);
  reading.ended(isRecent ? after + 1 : Math.min(vouched, last + 1));
  return { chosen, last, isLast: isRecent || stored.length < pageSize || last >= vouched };
}

interface ParsedLine {
  readonly stored: StoredLine;
  readonly record: AuditRecord;
}

function parseLine(stored: StoredLine): ParsedLine {
  return { stored, record: JSON.parse(stored.line) as AuditRecord };
}

async function selectPrunable(
  { store, alive, tree }: PruningContext,
  fullRecords: readonly ParsedLine[],
  { going, before }: PageFilter,
): Promise<readonly StoredLine[]> {
  const requestIds = fullRecords.flatMap(({ record: { request } }) =>
    request === null || going.has(request) ? [] : [request],
  );
  const requests = await store.requests.unpruned([...new Set(requestIds)]);
  const chosen = fullRecords.filter(({ record }) => mayPruneRecord(record, { ...alive, before, requests }));
  for (const { stored } of chosen) await verifyLeaf(tree, stored);
  return chosen.map(({ stored }) => stored);
}

/** Throws `LogAlteredError` if the line differs from the tree, which was verified against the external checkpoint. */
export async function verifyLeaf(tree: BlockTree, { seq, line }: StoredLine): Promise<Buffer> {
  const leaf = leafHash(line);
  if (leaf.equals(await tree.leafAt(seq))) return leaf;
  throw new LogAlteredError(`entry ${seq} was changed since it was verified: nothing was pruned`);
}
