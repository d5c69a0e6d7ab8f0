// The job of an armed undo: waits until the change turns out worse, or its window ends.

import type { Job } from "../../core/ports/stored-jobs.ts";
import { undoExpiredText } from "../../core/records/auto-undo.ts";
import { changedObjects } from "../../core/records/plan.ts";
import { awaitsMerge, changeStartedAt, type Request } from "../../core/records/request.ts";
import type { Refusal } from "../../core/refusal.ts";
import { checkJob } from "../after-change/schedule.ts";
import type { Deps } from "../deps.ts";
import { isTransient } from "../execute/execute.ts";
import type { CommandDeps } from "../handling.ts";
import { isKnownWorse, recordAutoUndo, recordDelay } from "./record.ts";
import { requestUndo } from "./request-undo.ts";

const pollIntervalMs = 2_000;
/** The last check of a window takes a moment, and so does the start of the undo that it asks for. */
const graceMs = 10_000;
/** The check runs in the memory of one replica. If that dies, another one resumes it within this time. */
const renewCheckMs = 30_000;

export async function advanceAutoUndo(
  commandDeps: CommandDeps,
  { request: id, dueAt }: Job,
): Promise<undefined | { readonly againAt: number }> {
  const { deps } = commandDeps;
  const change = await deps.store.requests.get(id);
  if (change?.autoUndo?.state !== "armed") return undefined;
  const now = deps.clock.now();
  const again = { againAt: now + pollIntervalMs };
  if (change.state === "executing" || (change.state === "verifying" && awaitsMerge(change))) return again;
  const needless = whyNeedless(change);
  if (needless !== null) return disarm(deps, change, { message: needless, notifies: isKnownWorse(change) });
  const windowEnd = undoWindowEnd(change, now);
  const worse = findWorsening(change);
  if (worse === null) {
    const isOver = now >= windowEnd + graceMs || change.afterChange?.closedAt !== undefined;
    if (isOver) return disarm(deps, change, { message: undoExpiredText, notifies: false });
    const isDue = Math.floor(now / renewCheckMs) > Math.floor((dueAt - pollIntervalMs) / renewCheckMs);
    if (isDue && change.endedAt !== null && !deps.store.exclusive)
      await deps.store.transact((tx) => tx.jobs.put(checkJob(id, now)));
    return again;
  }
  const until = Math.max(windowEnd, Math.min(worse.at, windowEnd) + graceMs);
  const refusal =
    now < until
      ? await requestUndo(commandDeps, change, { why: worse.why, until })
      : { message: "Its window has ended." };
  if (refusal === null) return undefined;
  if ("code" in refusal && isRetryable(refusal) && now + pollIntervalMs < until) {
    if (change.autoUndo.isDelayed !== true) await recordDelay(deps, change);
    return again;
  }
  return disarm(deps, change, { message: `${worse.why} NOT undone: ${refusal.message}`, notifies: true });
}

/** A Git host or a chart repository may also be briefly unreachable. */
const isRetryable = (refusal: Refusal): boolean => isTransient(refusal) || refusal.code === "target-unreachable";

/** A rollout that outlasts its time, or a bot that was down, does not move the window. */
function undoWindowEnd(change: Request, now: number): number {
  const { plan, endedAt } = change;
  const latest = (changeStartedAt(change) ?? 0) + plan.verifyWithinMs;
  return Math.min(endedAt ?? now, latest) + (plan.undoIfWorse?.windowMs ?? 0);
}

function whyNeedless({ state, says, execution, afterChange, plan }: Request): string | null {
  if (state === "superseded") return `No undo any more: ${says}.`;
  if (!execution?.steps.some((step) => step.state === "written" || step.state === "found-done"))
    return "No undo: the change is not known to be written as approved.";
  if (afterChange?.verdict?.isChangedSince !== true) return null;
  return `No undo any more: somebody has changed ${changedObjects(plan.changes)[0]?.name} since.`;
}

/** Missing data and mixed evidence don't count, nor does a rollout that failed for a reason other than its own pods. */
export function findWorsening({ afterChange }: Request): { readonly why: string; readonly at: number } | null {
  const verdict = afterChange?.verdict;
  // The undo's card may have other readers than the change's, so it gets no figures.
  if (verdict?.kind === "worse") return { why: verdict.brief, at: verdict.at };
  const at = afterChange?.ownFailureAt;
  return at === undefined ? null : { why: "The rollout failed.", at };
}

async function disarm(
  deps: Deps,
  { id }: Request,
  { message, notifies }: { readonly message: string; readonly notifies: boolean },
): Promise<undefined> {
  await deps.store.transact(async (tx) => {
    const change = await tx.requests.get(id);
    if (change?.autoUndo?.state === "armed")
      await recordAutoUndo(deps, tx, change, { autoUndo: { state: "not-undone", says: message }, notifies });
  });
  deps.nudge();
  return undefined;
}
