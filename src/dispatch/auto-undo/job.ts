// The job of an armed undo: keeps its card true, and waits until the change turns out worse or its window ends.

import { undoWindowEnd } from "../../changes/render/auto-undo.ts";
import type { Job } from "../../core/ports/stored-jobs.ts";
import { type ArmedUndo, undoExpiredText } from "../../core/records/auto-undo.ts";
import { changedObjects } from "../../core/records/plan.ts";
import { awaitsMerge, changeStartedAt, type Request } from "../../core/records/request.ts";
import { checkJob } from "../after-change/schedule.ts";
import { requestItHint } from "../decide/demanded-undo.ts";
import type { Deps } from "../deps.ts";
import type { CommandDeps } from "../handling.ts";
import { listRequests } from "../history/read.ts";
import { isKnownWorse, recordAutoUndo, undoJob } from "./record.ts";
import { recordDelay, recordReview } from "./record-armed.ts";
import { requestUndo } from "./request-undo.ts";
import { isRetryable, reviewUndo } from "./review.ts";

const retryMs = 2_000;
/** The last check of a window takes a moment, and so does the start of the undo that it asks for. */
const graceMs = 10_000;
/** Verdicts, writes and policy changes wake the job. Nothing announces a commit, or that a person has left. */
const reviewEveryMs = 30_000;

type Next = undefined | { readonly againAt: number };

export async function advanceAutoUndo(commandDeps: CommandDeps, { request: id, dueAt }: Job): Promise<Next> {
  const { deps } = commandDeps;
  const change = await deps.store.requests.get(id);
  if (change?.autoUndo?.state !== "armed") return undefined;
  const now = deps.clock.now();
  const sinceReview = (time: number): number => (time - change.createdAt) % reviewEveryMs;
  const againAt = now - sinceReview(now) + reviewEveryMs;
  if (change.state === "executing" || (change.state === "verifying" && awaitsMerge(change))) return { againAt };
  const end = findEnd(change);
  if (end !== null) return disarm(deps, change, end);
  const worse = findWorsening(change);
  if (worse !== null) return startUndo(commandDeps, change, worse);
  const expiresAt = undoWindowEnd(change, now) + graceMs;
  if (now >= expiresAt || change.afterChange?.closedAt !== undefined)
    return disarm(deps, change, { message: undoExpiredText, notifies: false });
  // The check runs in the memory of one replica. If that has died, this lets another one resume it.
  if (sinceReview(dueAt) === 0 && change.endedAt !== null && !deps.store.exclusive)
    await deps.store.transact((tx) => tx.jobs.put(checkJob(id, now)));
  const lost = await keepCardTrue(commandDeps, change, change.autoUndo);
  return lost === null ? { againAt: Math.min(againAt, expiresAt) } : disarm(deps, change, lost);
}

export async function wakeUndo({ store, clock, nudge }: Deps, { id, autoUndo }: Request): Promise<void> {
  if (autoUndo?.state !== "armed") return;
  await store.transact((tx) => tx.jobs.put(undoJob(id, clock.now())));
  nudge();
}

export async function wakeArmedUndos({ store, clock, nudge }: Deps): Promise<void> {
  await store.transact(async (tx) => {
    const jobs = await tx.jobs.listDue({ kinds: ["auto-undo"], by: Number.MAX_SAFE_INTEGER, limit: 5_000 });
    for (const { request } of jobs) await tx.jobs.put(undoJob(request, clock.now()));
  });
  nudge();
}

interface End {
  readonly message: string;
  readonly notifies: boolean;
}

const lostUndo = (why: string): End => ({ message: `No undo any more: ${why}`, notifies: true });

async function keepCardTrue(commandDeps: CommandDeps, change: Request, armed: ArmedUndo): Promise<End | null> {
  const review = await reviewUndo(commandDeps, change);
  if (review.kind === "unknown") return null;
  if (review.kind === "lost") return lostUndo(review.message);
  const plannedFor = review.kind === "possible" ? review.plannedFor : undefined;
  const obstacle = review.kind === "blocked" ? `No automatic undo while this lasts: ${review.message}` : undefined;
  if (plannedFor !== armed.plannedFor || obstacle !== armed.obstacle)
    await recordReview(commandDeps.deps, change, { plannedFor, obstacle });
  return null;
}

async function startUndo(commandDeps: CommandDeps, change: Request, { why, at }: Worsening): Promise<Next> {
  const { deps } = commandDeps;
  const now = deps.clock.now();
  const windowEnd = undoWindowEnd(change, now);
  const until = Math.max(windowEnd, Math.min(at, windowEnd) + graceMs);
  const giveUp = (reason: string) => disarm(deps, change, { message: `${why} NOT undone: ${reason}`, notifies: true });
  if (now >= until) return giveUp("Its window has ended.");
  const wasBusy = await isWrittenSince(deps, change, now);
  const refusal = await requestUndo(commandDeps, change, { why, until });
  if (refusal === null) return undefined;
  if (refusal.code === "plan-drifted") {
    // A plan that is read during another write, such as a Helm upgrade, sees only a part of that write.
    const mayPass = now + retryMs < until && (wasBusy || (await isWrittenSince(deps, change, now)));
    if (!mayPass) return giveUp(`${refusal.message} ${requestItHint}`);
  } else if (!isRetryable(refusal) || now + retryMs >= until) return giveUp(refusal.message);
  await recordDelay(deps, change);
  return { againAt: now + retryMs };
}

async function isWrittenSince({ store }: Deps, { id, afterChange }: Request, since: number): Promise<boolean> {
  const all = await Promise.all((afterChange?.workloads ?? []).map(({ object }) => listRequests(store, object)));
  return all
    .flat()
    .some((other) => other.id !== id && (other.state === "executing" || (changeStartedAt(other) ?? 0) >= since));
}

/** It names no later request, which may belong to a private incident. */
function findEnd(change: Request): End | null {
  const { state, execution, afterChange, plan } = change;
  if (state === "superseded") return lostUndo("the bot no longer watches this change.");
  if (!execution?.steps.some((step) => step.state === "written" || step.state === "found-done"))
    return { message: "No undo: the change is not known to be written as approved.", notifies: isKnownWorse(change) };
  if (afterChange?.verdict?.isChangedSince !== true) return null;
  return lostUndo(`what this change set in ${changedObjects(plan.changes)[0]?.name} was overwritten or deleted.`);
}

interface Worsening {
  readonly why: string;
  readonly at: number;
}

/** Missing data and mixed evidence don't count, nor does a rollout that failed for a reason other than its own pods. */
export function findWorsening({ afterChange }: Request): Worsening | null {
  const verdict = afterChange?.verdict;
  // The undo's card may have other readers than the change's, so it gets no figures.
  if (verdict?.kind === "worse") return { why: verdict.brief, at: verdict.at };
  const at = afterChange?.ownFailureAt;
  return at === undefined ? null : { why: "The rollout failed.", at };
}

async function disarm(deps: Deps, { id }: Request, { message, notifies }: End): Promise<undefined> {
  await deps.store.transact(async (tx) => {
    const change = await tx.requests.get(id);
    if (change?.autoUndo?.state === "armed")
      await recordAutoUndo(deps, tx, change, { autoUndo: { state: "not-undone", says: message }, notifies });
  });
  deps.nudge();
  return undefined;
}
