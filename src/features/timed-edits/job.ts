// The job of a timed edit. It repeats until no field is left to return, and reads what is left to do from the store.

import { fullName } from "../../core/kube/kube.ts";
import type { Job } from "../../core/ports/stored-jobs.ts";
import { isOver, type Request } from "../../core/records/request.ts";
import type { TimedEdit } from "../../core/records/timed-edit.ts";
import { minuteMs } from "../../core/time/duration.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { isTransient } from "../../dispatch/execute/execute.ts";
import { checkMayWrite } from "../../dispatch/execute/may-write.ts";
import { stopWatching } from "../../dispatch/execute/verify.ts";
import type { CommandDeps } from "../../dispatch/handling.ts";
import { transition } from "../../dispatch/request/transition.ts";
import { formatLeftAlone, formatUnconfirmed } from "./fields.ts";
import { dropChangedFields } from "./look.ts";
import { nothingLeft } from "./plan/return.ts";
import { dropFields, update } from "./record.ts";
import { requestReturn } from "./request-return.ts";
import { findWrite, syncTimedEdits } from "./sync.ts";
import { callPeople, recordWait } from "./trouble.ts";

const pollMs = minuteMs;
const shortPollMs = 5_000;
/** People are not called for a cluster or a Git host that is away for a moment. */
const graceMs = 2 * minuteMs;
/** A return that takes longer waits for somebody: for votes, a review or another request. */
const overdueMs = 15 * minuteMs;

export async function advanceTimedEdit(
  commandDeps: CommandDeps,
  { request: id }: Job,
): Promise<undefined | { readonly againAt: number }> {
  const { store, clock } = commandDeps.deps;
  const [edit, change] = [await store.timedEdits.get(id), await store.requests.get(id)];
  if (edit === null || change === null) return undefined;
  const waitMs = await advance(commandDeps, edit, change).catch((error) => callAndThrow(commandDeps.deps, edit, error));
  const stored = await store.timedEdits.get(id);
  if (stored === null) return undefined;
  // `cancel` can't wake a job that is running.
  const wasEndedEarly = (stored.endsAt ?? Infinity) < (edit.endsAt ?? 0);
  return { againAt: clock.now() + (wasEndedEarly ? 0 : waitMs) };
}

/** Returns the time until the next step. */
async function advance(commandDeps: CommandDeps, edit: TimedEdit, change: Request): Promise<number> {
  const { deps } = commandDeps;
  if (edit.endsAt === null && isOver(change)) await beginOrEnd(deps, edit, change);
  if (edit.endsAt === null || change.state === "executing") return shortPollMs;
  if (edit.returnedBy !== undefined)
    return followReturn(commandDeps, edit, await deps.store.requests.get(edit.returnedBy));
  // A drill's fault is no lasting change, and its end restores the temporary value.
  const faults = await deps.store.temporaryChanges.all();
  if (faults.some(({ object, outcome }) => outcome === null && fullName(object) === fullName(edit.object)))
    return shortPollMs;
  if (await dropChangedFields(commandDeps, edit, change)) return 0;
  const dueInMs = Math.max(edit.endsAt, edit.retryAt ?? 0) - deps.clock.now();
  return dueInMs > 0 ? Math.min(dueInMs, pollMs) : startReturn(commandDeps, { ...edit, endsAt: edit.endsAt }, change);
}

/** An older replica may have recorded a late merge, and has then not begun the time. */
async function beginOrEnd(deps: Deps, edit: TimedEdit, change: Request): Promise<void> {
  const write = findWrite(change);
  if (write === "none") await end(deps, edit, "It was not made, so there is nothing to return.", false);
  else if (write !== "proposed") await update(deps, edit, (tx) => syncTimedEdits(deps, tx, change));
}

/** The job's runner logs the error and tries again, but tells nobody. */
async function callAndThrow(deps: Deps, edit: TimedEdit, error: unknown): Promise<never> {
  if (deps.clock.now() >= (edit.endsAt ?? Infinity) + graceMs)
    await callPeople(deps, edit, { why: "The bot has an error, which is in its log." });
  throw error;
}

async function startReturn(commandDeps: CommandDeps, edit: TimedEdit & { endsAt: number }, change: Request) {
  const { deps } = commandDeps;
  // This needs no plan, so a long freeze costs no reads of the cluster or of Git.
  const hold = await checkMayWrite(deps, { ...change, invocation: edit.invocation });
  const refusal = hold ?? (await requestReturn(commandDeps, edit, change));
  if (refusal === null || refusal.code === "request-over") return 0;
  if (refusal.code === nothingLeft)
    await end(deps, edit, `The time is over. ${refusal.message}${formatUnconfirmed(edit)}`, true);
  else if (refusal.code === "halted" || refusal.code === "frozen") {
    await recordWait(deps, edit, refusal.message);
    return hold === null ? pollMs : shortPollMs;
  } else if (
    (isTransient(refusal) || refusal.code === "target-unreachable") &&
    deps.clock.now() < edit.endsAt + graceMs
  )
    return 3 * shortPollMs;
  else await callPeople(deps, edit, { why: refusal.message });
  return pollMs;
}

async function followReturn({ deps, watchers }: CommandDeps, edit: TimedEdit, back: Request | null): Promise<number> {
  if (back === null) {
    await update(deps, edit, (tx, stored) => tx.timedEdits.put({ ...stored, returnedBy: undefined }));
    return 0;
  }
  if (back.state === "done") {
    const leftAlone = back.plan.returns?.leftAlone ?? [];
    const note = leftAlone.length === 0 ? "" : ` ${formatLeftAlone(leftAlone, edit.owner)}`;
    const notifies = note !== "" || edit.trouble !== undefined || edit.waitsFor !== undefined;
    await end(deps, edit, `Returned and verified by ${back.id}.${note}`, notifies);
    return 0;
  }
  if (isOver(back)) {
    // The object may have changed between the plan and its start. The next plan shows what is left.
    if (back.execution === null && back.requirement === null && edit.isRetried !== true)
      await update(deps, edit, (tx, stored) =>
        tx.timedEdits.put({ ...stored, returnedBy: undefined, isRetried: true }),
      );
    else await callPeople(deps, edit, { why: `Its return ${back.id} did not succeed: ${back.says}`, failed: back });
    return 0;
  }
  // A rollout that never ends would keep the object's lock.
  if (back.state === "approved" && (await deps.store.requests.get(edit.id))?.state === "verifying") {
    await transition(deps, edit.id, { kind: "supersede", verb: "undo", request: back.id });
    stopWatching(watchers, edit.id);
  }
  const isAsking = back.state === "pending";
  if (isAsking || deps.clock.now() >= back.createdAt + overdueMs)
    await callPeople(deps, edit, { why: `Its return ${back.id} ${isAsking ? "needs" : "is not done:"} ${back.says}` });
  return shortPollMs;
}

const end = (deps: Deps, edit: TimedEdit, message: string, notifies: boolean): Promise<void> =>
  update(deps, edit, (tx, stored) => dropFields(deps, tx, stored, { message, notifies }));
