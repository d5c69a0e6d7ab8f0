// Tells people that a return waits, and calls them again and again while it fails.

import type { Request } from "../../core/records/request.ts";
import type { TimedEdit } from "../../core/records/timed-edit.ts";
import { hourMs, minuteMs } from "../../core/time/duration.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { formatByHand, report, update } from "./record.ts";
import { findWrite } from "./sync.ts";

/** The pause after each call doubles, from a quarter of an hour to four hours. */
const pauseMs = (calls: number): number => Math.min(15 * minuteMs * 2 ** (calls - 1), 4 * hourMs);
/** A plan may clone a repository or render a chart. */
const planAgainMs = 2 * minuteMs;

const asSentence = (text: string): string => (/[.!?`]$/.test(text) ? text : `${text}.`);

/** Says once that the return waits. Lists show what it waits for now. */
export function recordWait(deps: Deps, edit: TimedEdit, why: string): Promise<void> {
  const waitsFor = asSentence(why);
  if (edit.waitsFor === waitsFor) return Promise.resolve();
  return update(deps, edit, async (tx, stored) => {
    await tx.timedEdits.put({ ...stored, waitsFor });
    if (stored.waitsFor !== undefined) return;
    const message = `The time is over, and the return waits. ${waitsFor} It runs when that ends.`;
    await report(deps, tx, stored, { code: "undo.delayed", message, to: "requester" });
  });
}

/** `failed` is a return that has ended without success. The next one comes with the next call, since each has a card. */
export function callPeople(
  deps: Deps,
  edit: TimedEdit,
  { why, failed }: { readonly why: string; readonly failed?: Request },
): Promise<void> {
  const now = deps.clock.now();
  const isDue = ({ trouble }: TimedEdit): boolean =>
    trouble === undefined || now >= trouble.at + pauseMs(trouble.calls);
  if (!isDue(edit) && failed === undefined && edit.returnedBy !== undefined) return Promise.resolve();
  return update(deps, edit, async (tx, stored) => {
    if (failed !== undefined && stored.returnedBy !== failed.id) return;
    const says = asSentence(why);
    const earlier = isDue(stored) ? undefined : stored.trouble;
    const trouble = earlier ? { ...earlier, says } : { at: now, calls: (stored.trouble?.calls ?? 0) + 1, says };
    const retryAt = failed === undefined ? now + planAgainMs : trouble.at + pauseMs(trouble.calls);
    const returnedBy = failed === undefined ? stored.returnedBy : undefined;
    const written = failed !== undefined && findWrite(failed) === "made" && { unconfirmed: failed.id };
    await tx.timedEdits.put({ ...stored, ...written, trouble, retryAt, returnedBy, waitsFor: undefined });
    if (earlier !== undefined) return;
    const message = `NOT returned yet. ${says} The bot keeps trying. ${formatByHand(deps, stored)}`;
    await report(deps, tx, stored, { code: "undo.delayed", message, to: "everybody", isFailure: true });
  });
}
