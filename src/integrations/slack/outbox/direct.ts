// Posts to Slack without the outbox, for the one notice that can't use the store: that the store is down.
import type { Message } from "../../../core/messages/message.ts";
import type { Reached } from "../connect.ts";
import { passMessage } from "../gate.ts";
import { messageAs, startOfCommands } from "../own-command.ts";
import { sayArguments } from "../post.ts";
import { fit, messageRoom } from "../render/fit.ts";

/** Posts once; throws Slack's errors. Asked again after a lost answer it may post twice. Attachments are not sent. */
export async function postDirectly({ clients, settings }: Reached, channelId: string, message: Message): Promise<void> {
  const fitted = fit(passMessage(messageAs(message, startOfCommands(settings.command, null))), messageRoom);
  await clients.lookup.call("chat.postMessage", { channel: channelId, ...sayArguments(fitted) });
}
