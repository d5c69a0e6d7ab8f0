// Tells a request's own writes from those of others, by what the API server returned for them.

import type { Request } from "../../core/records/request.ts";
import type { Receipt, Write } from "../../core/records/workload-history.ts";
import { applyManager } from "../../kubernetes/field-managers.ts";
import { isSameObject, toChangedObject } from "./fields.ts";

export function listReceipts({ plan, execution }: Request): readonly Receipt[] {
  return (execution?.steps ?? []).flatMap((step) => {
    const change = plan.changes[step.index];
    // Earlier releases stored only the version.
    const stamps = step.stamps ?? (step.resourceVersion ? [step.resourceVersion] : []);
    if (change?.kind !== "object" || stamps.length === 0) return [];

    const isAnswered = step.stamps !== undefined && step.state !== "found-done";
    const isComplete = isAnswered && change.call.query.fieldManager === applyManager;
    return [{ object: toChangedObject(change.object), stamps, isComplete }];
  });
}

export const shareStamp = (a: readonly string[], b: readonly string[]): boolean => a.some((stamp) => b.includes(stamp));

/** Whether `report` is of the request's own write. `unknown`: stamps are missing, so only manager and time can tell. */
export function matchReceipts({ object, stamps = [] }: Write, { request }: Write): "own" | "other" | "unknown" {
  const receipts = request?.receipts?.filter((receipt) => isSameObject(receipt.object, object)) ?? [];
  if (stamps.length === 0 || receipts.length === 0) return "unknown";
  if (receipts.some((receipt) => shareStamp(receipt.stamps, stamps))) return "own";
  return receipts.every(({ isComplete }) => isComplete) ? "other" : "unknown";
}
