// Tells a request's own writes from those of others, by what the API server returned for them.

import { memoizeWeak } from "../../core/async/memoize.ts";
import type { Request } from "../../core/records/request.ts";
import type { Receipt, Write } from "../../core/records/workload-history.ts";
import { applyManager } from "../../kubernetes/field-managers.ts";
import { isEntryStamp, isStateStamp } from "../../kubernetes/write-stamps.ts";
import { isSameObject, toChangedObject } from "./fields.ts";

export const listReceipts = memoizeWeak(({ plan, execution }: Request): readonly Receipt[] =>
  (execution?.steps ?? []).flatMap((step) => {
    const change = plan.changes[step.index];
    // Earlier releases stored only the version.
    const stamps = step.stamps ?? (step.resourceVersion ? [step.resourceVersion] : []);
    if (change?.kind !== "object" || stamps.length === 0) return [];

    const isAnswered = step.stamps !== undefined && step.state !== "found-done";
    const isComplete = isAnswered && change.call.query.fieldManager === applyManager;
    return [{ object: toChangedObject(change.object), stamps, isComplete }];
  }),
);

const shareStamp = (a: readonly string[], b: readonly string[]): boolean => a.some((stamp) => b.includes(stamp));

/** A watch and an object's `managedFields` give different sorts of stamps, which say nothing about each other. */
export function differByStamps({ stamps: a = [] }: Write, { stamps: b = [] }: Write): boolean {
  const isOfWatch = (stamp: string): boolean => !isEntryStamp(stamp);
  const areComparable = [isEntryStamp, isOfWatch].some((isOfSort) => a.some(isOfSort) && b.some(isOfSort));
  return areComparable && !shareStamp(a, b);
}

/** Whether others have left the state of the request's write and come back to it, as by a scale and its reversal. */
export function returnsToState(report: Write, write: Write, all: readonly Write[]): boolean {
  const lasting = report.stamps?.filter((stamp) => !isStateStamp(stamp)) ?? [];
  const isOwnByStateAlone =
    matchReceipts(report, write) === "own" && matchReceipts({ ...report, stamps: lasting }, write) !== "own";
  if (!isOwnByStateAlone) return false;

  const between = all.filter(
    ({ at, object }) => at > write.at && at < report.at && isSameObject(object, report.object),
  );
  return between.some((other) => other.stamps?.some(isStateStamp) === true && matchReceipts(other, write) !== "own");
}

/** Whether `report` is of the request's own write. `unknown`: stamps are missing, so only manager and time can tell. */
export function matchReceipts({ object, stamps = [] }: Write, { request }: Write): "own" | "other" | "unknown" {
  const receipts = request?.receipts?.filter((receipt) => isSameObject(receipt.object, object)) ?? [];
  if (stamps.length === 0 || receipts.length === 0) return "unknown";
  if (receipts.some((receipt) => shareStamp(receipt.stamps, stamps))) return "own";
  return receipts.every(({ isComplete }) => isComplete) ? "other" : "unknown";
}
