// Turns the answers to a batch of writes into their records, and says whether the request goes on.

import { kindTitle } from "../../../core/kube/kube.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import type { Request } from "../../../core/records/request.ts";
import { formatList } from "../../../core/text/format-list.ts";
import type { ChangeStep, StepOutcome } from "../../handling.ts";
import { type Held, heldBy, heldByThrottling } from "../hold.ts";
import { formatRefused, formatStopped, formatWithHint, landedStep } from "../record-result.ts";
import { isRetriedUnderLease } from "../retry-throttled.ts";
import { leaseRanOut, type StepFacts, tooSlow } from "../step.ts";
import { isOutage } from "../transient.ts";
import type { WriteResult } from "../write-change.ts";

export type BatchTask = ChangeStep<PreviewedChange>;

export interface Answered {
  readonly task: BatchTask;
  readonly result: WriteResult;
}

const maxNamed = 4;

export const isFailure = (result: WriteResult): boolean =>
  result.kind === "changed" || (result.kind === "refused" && !isOutage(result.refusal));

export function resultStep(request: Request, { task, result }: Answered): StepFacts {
  switch (result.kind) {
    case "gone":
    case "written":
    case "changed":
      return landedStep(request, task, result);
    case "unknown":
      return { state: "unknown", says: result.says };
    case "refused":
      if (isOutage(result.refusal)) return unsent(result.refusal.message);
      return { state: "refused", says: formatWithHint(result.refusal) };
    case "forbidden":
      return unsent(result.refusal.message);
    case "stale":
      return unsent(result.says);
    case "turned-away":
      return unsent(heldByThrottling(result).message);
    case "late":
      return unsent(tooSlow);
  }
}

const unsent = (says: string): StepFacts => ({ state: "not-started", says });

/** `request` has the records of these answers. */
export function judgeBatch(request: Request, answers: readonly Answered[], now: number): StepOutcome {
  const why = findReasonToStop(request, answers);
  if (why !== null) return { kind: "stopped", outcome: "failed", message: `${why.trim()}${formatUnderWay(answers)}` };
  if (answers.some(({ result }) => result.kind === "late")) return leaseRanOut;

  const faults = answers.flatMap(({ result }) => toHeld(request, result, now) ?? []);
  return faults.toSorted((a, b) => (b.afterMs ?? 0) - (a.afterMs ?? 0))[0] ?? { kind: "stepped", request };
}

function findReasonToStop(request: Request, answers: readonly Answered[]): string | null {
  const failed = answers.find(({ result }) => isFailure(result));
  if (failed !== undefined) {
    const { says } = resultStep(request, failed);
    return failed.result.kind === "changed" ? says : formatRefused(request, failed.task, says);
  }

  const [refusal] = answers.flatMap(({ result }) =>
    result.kind === "forbidden" && !isOutage(result.refusal) ? [result.refusal] : [],
  );
  return refusal === undefined ? null : formatStopped(request, refusal);
}

function toHeld(request: Request, result: WriteResult, now: number): Held | null {
  if (result.kind === "refused" || result.kind === "forbidden") return heldBy(result.refusal);
  return result.kind === "turned-away" && !isRetriedUnderLease(request, result, now) ? heldByThrottling(result) : null;
}

function formatUnderWay(answers: readonly Answered[]): string {
  const sent = answers.filter(({ result }) => result.kind === "written" || result.kind === "unknown");
  const names = sent.map(({ task: { change } }) => `${kindTitle(change.object.kind)} ${change.object.name}`);
  return names.length === 0 ? "" : ` Sent at the same time: ${formatList(names, maxNamed)}.`;
}
