// Posts to Slack without the outbox, for the one notice that can't use the store: that the store is down.
import type { Message } from "../../../core/messages/message.ts";
import { messageWithPrefix } from "../../../core/messages/with-prefix.ts";
import { commandPrefix } from "../command-prefix.ts";
import type { SlackSession } from "../connect.ts";
import { messageArguments } from "../post.ts";
import { fit, messageBudget } from "../render/fit.ts";
import { sanitizeMessage } from "../sanitize.ts";

/** Posts once, and throws Slack's errors. A retry after a lost answer may post twice. Attachments are not sent. */
export async function postDirectly(
  { clients, settings }: SlackSession,
  channelId: string,
  message: Message,
): Promise<void> {
  const fitted = fit(sanitizeMessage(messageWithPrefix(message, commandPrefix(settings.command, null))), messageBudget);
  await clients.lookup.call("chat.postMessage", { channel: channelId, ...messageArguments(fitted) });
}
