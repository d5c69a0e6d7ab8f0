// Calls people when an automatic undo or a timed return waits for a pod that a person must delete.

import type { ObjectRef } from "../../core/kube/kube.ts";
import { person } from "../../core/messages/message.ts";
import type { OutboxMessage } from "../../core/records/outbox.ts";
import { approvingUsers, isApprovedWithRun, type Request } from "../../core/records/request.ts";
import type { Deps } from "../deps.ts";
import { brokenPodMessage } from "../render/broken-pod.ts";
import { cardKey } from "./card-key.ts";

/** Nobody watches the card of a request that the bot began by itself, and an edit notifies nobody. Once for each pod. */
export async function notifyOfBrokenPod({ store }: Pick<Deps, "store">, undo: Request, pod: ObjectRef): Promise<void> {
  const changeId = undo.undoes?.request ?? undo.plan.returns?.request;
  if (changeId === undefined || isApprovedWithRun(undo)) return;

  // In this order, a message that is sent between the two reads is still found.
  const key = noticeKey(undo, pod);
  const isNotified = (await store.outbox.unsent(key)) !== null || (await store.outbox.sent(key)) !== null;
  if (isNotified) return;

  await store.transact(async (tx) => {
    const change = await tx.requests.get(changeId);
    if (change === null) return;
    for (const notice of buildNotices(undo, change, pod)) await tx.outbox.put(notice);
  });
}

const noticeKey = ({ id }: Request, { uid }: ObjectRef): string => `broken-pod:${id}:${uid}`;

function buildNotices(undo: Request, change: Request, pod: ObjectRef): readonly OutboxMessage[] {
  const requester = change.requester.userId;
  const approvers = approvingUsers(change).filter((id) => id !== requester);
  const underCardOf = (request: Request, userIds: readonly string[]): OutboxMessage => ({
    key: noticeKey(request, pod),
    living: false,
    to: { channelId: request.card.channelId, thread: { key: cardKey(request) } },
    message: brokenPodMessage(undo, { change: change.id, pod, mentions: userIds.flatMap((id) => [person(id), " "]) }),
    request: request.id,
    lane: "story",
  });

  // The requester may not be in the approvers' channel, nor they in the requester's.
  const isApart = change.card.channelId !== undo.card.channelId && !isApprovedWithRun(change);
  if (isApart && approvers.length > 0) return [underCardOf(undo, [requester]), underCardOf(change, approvers)];
  return [underCardOf(undo, [requester, ...approvers])];
}
