// Tells people that a return waits, and calls them again and again while it is overdue.

import { backoffMs } from "../../core/async/backoff.ts";
import { distinctBy } from "../../core/lists.ts";
import type { Tx } from "../../core/ports/store.ts";
import type { Request } from "../../core/records/request.ts";
import type { TimedEdit } from "../../core/records/timed-edit.ts";
import { hourMs, minuteMs } from "../../core/time/duration.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { formatByHand, report, save, update } from "./record.ts";
import { findWrite } from "./sync.ts";

/** The pause after each call doubles, from a quarter of an hour to four hours. */
const pauseMs = (calls: number): number => backoffMs(calls - 1, { firstMs: 15 * minuteMs, maxMs: 4 * hourMs });
/** A return that takes longer waits for somebody: for votes, a review, a freeze or a rollout that is stuck. */
export const overdueMs = 15 * minuteMs;
/** A plan may clone a repository or render a chart. */
const planAgainMs = 2 * minuteMs;

const asSentence = (text: string): string => (/[.!?`]$/.test(text) ? text : `${text}.`);

/** Says once that the return waits. Lists show what it waits for now. */
export function recordWait(deps: Deps, edit: TimedEdit, why: string): Promise<void> {
  const waitsFor = asSentence(why);
  if (edit.waitsFor === waitsFor) return Promise.resolve();
  return update(deps, edit, async (tx, stored) => {
    await save(deps, tx, { ...stored, waitsFor });
    if (stored.waitsFor !== undefined) return;
    const message = `The time is over, and the return waits. ${waitsFor} It runs when that ends.`;
    await report(deps, tx, stored, { code: "undo.delayed", message, to: "requester" });
  });
}

const isCallDue = ({ clock }: Deps, { trouble }: TimedEdit): boolean =>
  trouble === undefined || clock.now() >= trouble.at + pauseMs(trouble.calls);

/** Calls people unless the last call is too recent, and returns the record's new `trouble`. */
async function call(
  deps: Deps,
  tx: Tx,
  edit: TimedEdit,
  { why, advice }: { readonly why: string; readonly advice: string },
) {
  const says = asSentence(why);
  if (edit.trouble !== undefined && !isCallDue(deps, edit)) return { ...edit.trouble, says };
  const message = `NOT returned yet. ${says} ${advice}`.trim();
  await report(deps, tx, edit, { code: "undo.delayed", message, to: "everybody", isFailure: true });
  return { at: deps.clock.now(), calls: (edit.trouble?.calls ?? 0) + 1, says };
}

/** For an overdue return that has not failed. It delays nothing. */
export async function remind(deps: Deps, edit: TimedEdit, why: string, advice = ""): Promise<void> {
  if (!isCallDue(deps, edit)) return;
  await update(deps, edit, async (tx, stored) =>
    save(deps, tx, { ...stored, trouble: await call(deps, tx, stored, { why, advice }) }),
  );
}

/** `failed` is a return that has ended without success. The next one comes with the next call, since each has a card. */
export async function callPeople(
  deps: Deps,
  edit: TimedEdit,
  { why, failed }: { readonly why: string; readonly failed?: Request },
): Promise<void> {
  if (!isCallDue(deps, edit) && failed === undefined && edit.returnedBy !== undefined) return;
  await update(deps, edit, async (tx, stored) => {
    if (failed !== undefined && stored.returnedBy !== failed.id) return;
    const written = failed !== undefined && findWrite(failed) === "made" && { unconfirmed: failed.id };
    const isBack = written !== false || stored.isSettled === true || stored.restartsOnly !== undefined;
    const byHand = isBack
      ? "To do it by hand, restart the pods that run the temporary value."
      : formatByHand(deps, stored);
    const advice = stored.isUnreadable === true ? byHand : `The bot keeps trying. ${byHand}`;
    // The calls about a halt or a freeze must not delay the first one about a failure.
    const { trouble: _, ...uncalled } = stored;
    const trouble = await call(deps, tx, stored.waitsFor === undefined ? stored : uncalled, { why, advice });
    const retryAt = failed === undefined ? deps.clock.now() + planAgainMs : trouble.at + pauseMs(trouble.calls);
    const over = failed && { returnedBy: undefined, restarts: withSent(stored, failed) };
    await save(deps, tx, { ...stored, ...written, ...over, trouble, retryAt, waitsFor: undefined });
  });
}

function withSent({ restarts = [] }: TimedEdit, { execution }: Request): TimedEdit["restarts"] {
  return distinctBy([...restarts, ...(execution?.restarts ?? [])], (sent) => sent.object);
}
