// Brings a workload's history up to date during a check, and stores it if anything is new.

import { isDeepStrictEqual } from "node:util";
import { addHealth, type SeenHealth } from "../../changes/history/add-health.ts";
import { addWrites, strongestEffect } from "../../changes/history/add-writes.ts";
import { isSameObject, toChangedObject } from "../../changes/history/fields.ts";
import { matchReceipts } from "../../changes/history/receipts.ts";
import { toWrite } from "../../changes/history/request-write.ts";
import { roundingMs } from "../../changes/history/suspects.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { History, WorkloadRecord, Write } from "../../core/records/workload-history.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { findUnreported, type Look, withLostFields } from "./compare.ts";
import { invalidateHarms } from "./harms.ts";
import { listRequests, listStarted, withRequests } from "./read.ts";
import { type OutsideQuery, readOutside } from "./read-outside.ts";
import { locate, unique } from "./related.ts";

export interface Observation extends OutsideQuery {
  readonly health: (history: History) => SeenHealth;
}

export interface UpdatedHistory {
  readonly history: History;
  /** A read failed, so a write may be missing. */
  readonly isIncomplete: boolean;
}

export async function updateHistory(deps: Deps, seen: Observation): Promise<UpdatedHistory> {
  const { object, request } = seen;
  const stored = await deps.store.workloads.get(fullName(object));
  const { watched, related, writes, isIncomplete } = await readOutside(deps, seen, stored?.related);
  // Requests are read last, so that each write of the bot that was seen has its request.
  const requests = [request, ...(await listRequests(deps.store, object))];
  const isListed = (write: Write): boolean =>
    requests.some((one) => one.id === write.request?.id && toWrite(one, object, write) !== null);
  const elsewhere = (await findRequestWrites(deps, seen, writes)).filter((write) => !isListed(write));
  const withWrites = (record: WorkloadRecord | null): History =>
    addWrites({ ...withRequests(record, object, requests), related }, [...elsewhere, ...writes]);
  const unreported = await findUnreported(withWrites(stored), seen, watched);
  const update = (record: WorkloadRecord | null): History => {
    const history = withLostFields(addWrites(withWrites(record), unreported), seen);
    return addHealth(history, seen.health(history), seen.windowMs);
  };
  const updated = update(stored);
  if (isDeepStrictEqual(toRecord(updated), stored)) return { history: updated, isIncomplete };
  // The check of another change may have stored the record meanwhile.
  const history = await deps.store.transact(async (tx) => {
    const next = update(await tx.workloads.get(updated.id));
    await tx.workloads.put(toRecord(next));
    return next;
  });
  invalidateHarms(deps.store, history.id);
  return { history, isIncomplete };
}

const toRecord = ({ owed: _, ...record }: History): WorkloadRecord => record;

function mayReport(report: Write, write: Write): boolean {
  if (matchReceipts(report, write) === "own") return true;

  // A write that only a difference showed has the earliest possible time.
  const { at, manager } = report;
  return at <= (write.endedAt ?? at) + roundingMs && (manager === undefined || at >= write.at - roundingMs);
}

/** Finds the requests behind the writes to other objects. They reach this workload as those writes do. */
async function findRequestWrites(
  deps: Deps,
  { cluster, object }: Look,
  writes: readonly Write[],
): Promise<readonly Write[]> {
  const others = unique(writes.map((write) => write.object)).filter(
    (one) => !isSameObject(one, toChangedObject(object)),
  );
  const found = others.map(async (other) => {
    const ref = await locate(cluster, other);
    if (isRefusal(ref)) return [];
    const reports = writes.filter((write) => isSameObject(write.object, other));
    return (await listStarted(deps.store, fullName(ref))).flatMap((request): readonly Write[] => {
      const write = toWrite(request, ref);
      const report = write && reports.findLast((one) => mayReport(one, write));
      if (!write?.request || !report) return [];
      const { left: _left, request: { lastPodAt: _lastPodAt, ...summary } = write.request, ...rest } = write;
      const effect = strongestEffect(reports.filter(({ at }) => at === report.at));
      return [{ ...rest, effect, request: { ...summary, wasWell: false } }];
    });
  });
  return (await Promise.all(found)).flat();
}
