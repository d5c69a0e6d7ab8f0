// Stores the intent, outcome or failure of a temporary change's undo, with its audit record and messages.

import { fullName } from "../../core/kube/kube.ts";
import type { Message } from "../../core/messages/message.ts";
import { notice } from "../../core/messages/notice.ts";
import type { Tx } from "../../core/ports/store.ts";
import { postTo } from "../../core/records/outbox.ts";
import type { TimedChange, TimedOutcome } from "../../core/records/timed.ts";
import { splitText } from "../../kubernetes/routes.ts";
import { append } from "../append.ts";
import type { Deps } from "../deps.ts";
import { onTimedChange } from "../hooks.ts";
import { plainEvent } from "../record.ts";

const remindEveryMs = 15 * 60_000;

const fieldText = ({ field, object, canary }: TimedChange): string =>
  `${canary === undefined ? field.join(".") : "the traffic split"} of ${fullName(object)}`;
const beforeText = ({ before, canary }: TimedChange): string =>
  canary === undefined ? JSON.stringify(before) : splitText(before);

export async function recordIntent(deps: Deps, timed: TimedChange): Promise<TimedChange> {
  await whileOpen(deps, timed, async (now, tx) => {
    if (now.isUndoing) return;
    await tx.timed.put({ ...now, isUndoing: true });
    const says = `${now.ending?.why} The bot sets ${fieldText(now)} back to ${beforeText(now)}.`;
    await append(tx, eventOf("undo.intended", now, says), deps.channels.audit);
  });
  return { ...timed, isUndoing: true };
}

export function recordOutcome(deps: Deps, timed: TimedChange, kind: TimedOutcome): Promise<void> {
  const says = {
    undone:
      timed.canary !== undefined
        ? `The weights are back at ${beforeText(timed)}.`
        : `Undone and verified: ${fieldText(timed)} is back at ${beforeText(timed)}.`,
    changed: `Somebody changed ${fieldText(timed)}, so the bot leaves it as it is.`,
    gone: `${fullName(timed.object)} was deleted, so there is nothing to undo.`,
    "never-made": `${fullName(timed.object)} is unchanged, so there is nothing to undo.`,
    kept: `Every step passed. The weights stay at ${splitText(timed.during)}.`,
  }[kind];
  return whileOpen(deps, timed, async (now, tx) => {
    if (isOvertaken(timed, now)) return;
    const ended = { ...now, outcome: { kind, at: deps.clock.now(), says } };
    await tx.timed.put(ended);
    await append(tx, eventOf(kind === "kept" ? "canary.passed" : "undo.ended", now, says), deps.channels.audit);
    await onTimedChange(deps, tx, ended);
    if (now.canary !== undefined && now.trouble === null) return;
    await tell(deps, tx, now, notice("undo", [`${now.title} (${now.id}). ${says}`]));
  });
}

/** A canary was stopped, or another replica moved it on, after it was read. The next look decides. */
function isOvertaken(seen: TimedChange, now: TimedChange): boolean {
  const place = ({ ending, course }: TimedChange): string => JSON.stringify([ending, course?.step, course?.next]);
  return now.canary !== undefined && place(seen) !== place(now);
}

export function recordTrouble(deps: Deps, timed: TimedChange, why: string): Promise<void> {
  return whileOpen(deps, timed, async (now, tx) => {
    const at = deps.clock.now();
    if (now.trouble !== null && at < now.trouble.at + remindEveryMs) return;
    const troubled = { ...now, trouble: { at, says: why } };
    await tx.timed.put(troubled);
    await onTimedChange(deps, tx, troubled);
    await append(tx, { ...eventOf("undo.delayed", now, why), outcome: "failed" }, deps.channels.audit);
    const byHand = `To do it by hand, set ${fieldText(now)} to ${beforeText(now)}.`;
    await tell(
      deps,
      tx,
      troubled,
      notice("stop", [`NOT undone yet: ${now.title} (${now.id}). ${why} The bot keeps trying. ${byHand}`]),
    );
  });
}

function whileOpen(
  { store }: Deps,
  { id }: TimedChange,
  work: (now: TimedChange, tx: Tx) => Promise<void>,
): Promise<void> {
  return store.transact(async (tx) => {
    const now = await tx.timed.get(id);
    if (now?.outcome === null) await work(now, tx);
  });
}

function eventOf(
  code: `undo.${"intended" | "ended" | "delayed"}` | "canary.passed",
  { id, object, drill }: TimedChange,
  says: string,
) {
  const details = {
    object: fullName(object),
    says,
    ...(code === "canary.passed" ? {} : { isDrill: drill !== undefined }),
  };
  return { ...plainEvent(code, { actor: null, details }), request: id };
}

/** The approvers and the requester are notified of a failing undo, and of its end. */
async function tell(deps: Deps, tx: Tx, timed: TimedChange, said: Message): Promise<void> {
  let isPosted = false;
  for (const feature of deps.features) isPosted ||= (await feature.timed?.notify?.(deps, tx, timed, said)) ?? false;
  const alarmed = timed.trouble === null ? [] : [deps.channels.approvals, timed.as.person.account.userId];
  for (const to of new Set([...alarmed, ...(isPosted ? [] : [timed.channelId])]))
    await tx.outbox.put({ ...postTo(to, `undo:${timed.id}:${deps.clock.now()}:${to}`, said), request: timed.id });
}
