// Reminds people that an app stays suspended after a rollback, and offers `unsuspend` once its source has moved.

import { backoffMs } from "../../core/async/backoff.ts";
import { fullName } from "../../core/kube/kube.ts";
import { type Button, code, person } from "../../core/messages/message.ts";
import { notice } from "../../core/messages/notice.ts";
import type { Tx } from "../../core/ports/store.ts";
import { postTo } from "../../core/records/outbox.ts";
import { approvingUsers, type Request } from "../../core/records/request.ts";
import type { RollbackHold, TemporaryChange } from "../../core/records/temporary-change.ts";
import { hourMs, minuteMs } from "../../core/time/duration.ts";
import { sentence } from "../../core/verbs/command-text.ts";
import { appendAudit } from "../append-audit.ts";
import type { Deps } from "../deps.ts";
import { buildEvent } from "./record-undo.ts";
import { readRequests } from "./rollbacks.ts";

/** The pause doubles, from a quarter of an hour to four hours. None is due within a time that somebody has requested. */
export function isReminderDue({ hold, endsAt }: TemporaryChange, now: number): boolean {
  if (hold === undefined || endsAt !== undefined) return false;
  return now >= hold.toldAt + backoffMs(hold.reminders, { firstMs: 15 * minuteMs, maxMs: 4 * hourMs });
}

/** In a busy repository the source moves with every commit. */
const offerEveryMs = hourMs;

export function formatHold({ object }: TemporaryChange, { why, movedAt }: RollbackHold): string {
  const command = `\`/ops unsuspend ${fullName(object)}\``;
  const advice =
    movedAt === undefined
      ? `Fix the source, and then type ${command}`
      : `The source has changed since. If the fix is in, type ${command}`;
  return [`${object.name} stays suspended after a rollback.`, why, advice].filter(Boolean).join(" ");
}

/** `held` is not stored yet. Returns it with what people were told. */
export async function tellPeople(deps: Deps, tx: Tx, held: TemporaryChange): Promise<TemporaryChange> {
  const { hold, id } = held;
  if (hold === undefined || hold.why === null) return held;

  const now = deps.clock.now();
  const stored = await tx.temporaryChanges.get(id);
  // The card of a suspension with a time has promised its end.
  const isProlonged = stored?.hold === undefined && stored?.endsAt !== undefined;
  const isOffered = hold.movedAt !== undefined && hold.movedAt >= (hold.offeredAt ?? -Infinity) + offerEveryMs;
  const isReminded = isReminderDue(held, now);
  if (!isProlonged && !isOffered && !isReminded) return held;

  const message = `${isProlonged ? "The suspension no longer ends at its time. " : ""}${formatHold(held, hold)}`;
  const { seq } = await appendAudit(tx, buildEvent("undo.delayed", held, message), deps.channels.audit);
  const unsuspend: Button = { action: "run-command", label: "Unsuspend", value: `unsuspend ${fullName(held.object)}` };
  const requests = await readRequests(tx.requests, [id, ...hold.rollbacks]);
  for (const [channelId, { users, request }] of findPeople(requests)) {
    const text = [...[...users].flatMap((user) => [person(user), " "]), code(request), " ", ...sentence(message)];
    const post = notice("warn", text, hold.movedAt === undefined ? [] : [unsuspend]);
    await tx.outbox.put({ ...postTo(channelId, `hold:${id}:${seq}:${channelId}`, post), request });
  }

  const told = { toldAt: now, reminders: hold.reminders + (isReminded ? 1 : 0), ...(isOffered && { offeredAt: now }) };
  return { ...held, hold: { ...hold, ...told } };
}

interface Audience {
  readonly users: ReadonlySet<string>;
  /** A request that this channel knows. Another one may be private. */
  readonly request: Request["id"];
}

/** Requesters are told where they asked, and approvers where they voted. */
function findPeople(requests: readonly Request[]): ReadonlyMap<string, Audience> {
  const byChannel = new Map<string, Audience>();
  const add = (channelId: string, { id }: Request, users: readonly string[]): void => {
    const earlier = byChannel.get(channelId)?.users ?? [];
    if (users.length > 0) byChannel.set(channelId, { request: id, users: new Set([...earlier, ...users]) });
  };
  for (const request of requests) {
    add(request.askedIn.channelId, request, [request.requester.userId]);
    add(request.card.channelId, request, approvingUsers(request));
  }
  return byChannel;
}
