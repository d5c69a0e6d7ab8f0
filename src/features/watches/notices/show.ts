// Queues the Slack messages of notices, in the transaction that stores them.
import type { Message } from "../../../core/messages/message.ts";
import type { Tx } from "../../../core/ports/store.ts";
import { postTo } from "../../../core/records/outbox.ts";
import type { Notice } from "../../../core/records/watch.ts";
import { leftMessage, noticeMessage } from "./render.ts";

export function putLiving(tx: Tx, channelId: string, key: string, message: Message): Promise<void> {
  return tx.outbox.put({ ...postTo(channelId, key, message), living: true });
}

/** Stores the notice, and posts or edits its message in its own channel unless the text is unchanged. */
export async function putNotice(tx: Tx, notice: Notice, before: Notice | null, now: number): Promise<void> {
  await tx.watchNotices.put(notice);
  const { place } = notice;
  if (place.kind !== "channel") return;
  const rendered = noticeMessage(notice, now);
  const isSame =
    before?.place.key === place.key && JSON.stringify(noticeMessage(before, now)) === JSON.stringify(rendered);
  // An expired mute renders like no mute, but Slack's copy of the message still shows it.
  if (isSame && before.muted?.until === notice.muted?.until) return;
  await putLiving(tx, notice.channelId, place.key, rendered);
}

export interface SharedMessage {
  readonly key: string;
  readonly channelId: string;
  /** All notices, before and after the write. */
  readonly before: readonly Notice[];
  readonly after: readonly Notice[];
}

/** Posts or edits the one message that the notices of several channels have in an incident. */
export async function putSharedMessage(
  tx: Tx,
  { key, channelId, before, after }: SharedMessage,
  now: number,
): Promise<void> {
  const [previous, current] = [sharedNotice(key, before), sharedNotice(key, after)];
  if (current !== undefined) {
    const message = noticeMessage(current, now);
    const isSame = previous !== undefined && JSON.stringify(noticeMessage(previous, now)) === JSON.stringify(message);
    if (!isSame) await putLiving(tx, channelId, key, message);
  } else if (previous?.state === "open") {
    const isInChannel = after.some(({ id, place }) => id === previous.id && place.kind !== "incident");
    await putLiving(tx, channelId, key, leftMessage(previous, isInChannel));
  }
}

const stateOrder: readonly Notice["state"][] = ["open", "over", "unwatched"];

/** The notice is open while it is open in any channel. The channel that sees the most of it provides the text. */
function sharedNotice(key: string, notices: readonly Notice[]): Notice | undefined {
  return notices
    .filter(({ place }) => place.kind === "incident" && place.key === key && !place.isHeld)
    .sort(
      (a, b) =>
        stateOrder.indexOf(a.state) - stateOrder.indexOf(b.state) ||
        b.about.length - a.about.length ||
        a.id.localeCompare(b.id),
    )[0];
}
