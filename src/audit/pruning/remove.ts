// Deletes the content that a logged pruning names, in small batches that are safe to repeat.

import type { RequestId } from "../../core/ids.ts";
import { listAt, textAt } from "../../core/json/json.ts";
import { toBatches } from "../../core/lists.ts";
import type { PrunedRequest } from "../../core/ports/pruning.ts";
import type { Store, StoredLine } from "../../core/ports/store.ts";
import type { AuditRecord } from "../../core/records/audit.ts";
import type { Request } from "../../core/records/request.ts";
import type { BlockTree } from "../block-tree.ts";
import { prunedLine, prunedSeq } from "../entry.ts";
import { verifyLeaf } from "./select.ts";
import { type Span, spanNumbers } from "./spans.ts";

/** Rows per transaction, so that other writers never wait long. */
const batchSize = 100;

export interface Removal {
  readonly store: Pick<Store, "audit" | "requests" | "transact">;
  readonly tree: BlockTree;
  readonly record: AuditRecord;
  readonly spans: readonly Span[];
  readonly requests: readonly string[];
  readonly othersBefore: number | null;
  readonly signal: AbortSignal;
}

/** Returns false if aborted. Throws `LogAlteredError` before it deletes a record that differs from the logged one. */
export async function removePrunedContent(removal: Removal): Promise<boolean> {
  for (const numbers of toBatches([...spanNumbers(removal.spans)], batchSize)) {
    if (removal.signal.aborted) return false;
    await removeRecords(removal, numbers);
  }
  for (const ids of toBatches(removal.requests, batchSize)) {
    if (removal.signal.aborted) return false;
    await removeRequests(removal, ids as readonly RequestId[]);
  }
  return removeOthers(removal);
}

async function removeOthers({ store, othersBefore, signal }: Removal): Promise<boolean> {
  let remaining = othersBefore === null ? 0 : 1;
  while (remaining > 0 && !signal.aborted)
    remaining = await store.transact((tx) => tx.leftovers.prune(othersBefore ?? 0, batchSize));
  return !signal.aborted;
}

async function removeRecords({ store, tree }: Removal, numbers: readonly number[]): Promise<void> {
  const [first = 0, last = first] = [numbers.at(0), numbers.at(-1)];
  const selected = new Set(numbers);
  const lines: StoredLine[] = [];
  for (let after = first - 1; after < last;) {
    const stored = await store.audit.lines({ afterSeq: after, limit: Math.min(500, last - after) });
    if (stored.length === 0) break;
    lines.push(...stored.filter(({ seq, line }) => selected.has(seq) && prunedSeq(line) === null));
    after = stored.at(-1)?.seq ?? last;
  }
  const pruned: StoredLine[] = [];
  for (const line of lines) pruned.push({ seq: line.seq, line: prunedLine(line.seq, await verifyLeaf(tree, line)) });
  if (pruned.length > 0) await store.transact((tx) => tx.audit.prune(pruned));
}

async function removeRequests({ store, record }: Removal, ids: readonly RequestId[]): Promise<void> {
  const remaining: PrunedRequest[] = [];
  for (const id of ids) {
    const request = await store.requests.get(id);
    if (request !== null) remaining.push(toPrunedRequest(request, record));
  }
  if (remaining.length === 0) return;
  await store.transact(async (tx) => {
    for (const pruned of remaining) await tx.requests.prune(pruned);
  });
}

function toPrunedRequest({ id, plan, state, createdAt, endedAt }: Request, record: AuditRecord): PrunedRequest {
  const files = listAt(record.details, "archive").map((entry) => textAt(entry, "file"));
  const archive = files.find((file) => file.endsWith(".requests.jsonl")) ?? null;
  return { id, verb: plan.verb, state, createdAt, endedAt, prunedAt: record.at, record: record.seq, archive };
}
