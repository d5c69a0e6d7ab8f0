// Says which changes of a release are written at the same time.

import { isDeclarative } from "../../../core/kube/declarative.ts";
import { waitsBefore } from "../../../core/records/applied-progress.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import type { Plan, PlannedChange } from "../../../core/records/plan.ts";
import type { Request } from "../../../core/records/request.ts";
import { rankOfKind } from "../../../core/records/write-order.ts";

/** A smaller release gains little, and stops exactly at its first refusal if it is written in order. */
const minChanges = 10;
/** The most writes that can be under way when one is refused, or when somebody halts. */
const maxBatchSize = 16;

export const isWrittenInBatches = ({ applied, changes }: Plan): boolean =>
  applied !== undefined && changes.length >= minChanges;

/** Returns the changes from `index` on that belong to one stage, and have never been begun. There may be none. */
export function findBatch({ plan, execution }: Request, index: number): readonly PreviewedChange[] {
  if (!isWrittenInBatches(plan)) return [];
  const begun = new Set(execution?.steps.map((step) => step.index));
  const batch: PreviewedChange[] = [];

  for (const change of plan.changes.slice(index, index + maxBatchSize)) {
    const own = index + batch.length;
    if (!mayShareBatch(change) || begun.has(own)) break;

    const [first] = batch;
    if (first !== undefined && (waitsBefore(plan, own) || !isSameStage(first, change))) break;
    batch.push(change);
  }
  return batch;
}

/** What runs once, or may, is written alone. So is what a later change waits for. */
function mayShareBatch(change: PlannedChange): change is PreviewedChange {
  if (change.kind !== "object" || !isDeclarative(change.object)) return false;
  return change.dryRunAfter === undefined && change.awaits === undefined && change.isAwaited !== true;
}

function isSameStage(a: PreviewedChange, b: PreviewedChange): boolean {
  const hasSameCaller = a.object.cluster === b.object.cluster && a.role === b.role;
  const deletesAlike = (a.operation === "delete") === (b.operation === "delete");
  return hasSameCaller && deletesAlike && rankOfKind(a.object) === rankOfKind(b.object);
}
