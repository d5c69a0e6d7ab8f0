// Sends a direct message to a person whose account link changed or was used.
import type { Message } from "../../core/messages/message.ts";
import type { Tx } from "../../core/ports/store.ts";
import type { LinkDeps } from "./deps.ts";

export function notifyDirectly(
  tx: Tx,
  input: { readonly key: string; readonly channelId: string; readonly message: Message },
): Promise<void> {
  return tx.outbox.put({
    key: input.key,
    living: false,
    to: { channelId: input.channelId, thread: null },
    message: input.message,
    request: null,
    lane: "answer",
  });
}

export async function directChannelId(
  { directChannel: open, log }: Pick<LinkDeps, "directChannel" | "log">,
  userId: string,
): Promise<string> {
  try {
    return await open(userId);
  } catch (error) {
    // Slack takes a user's id in the place of the channel's (docs.slack.dev/reference/methods/chat.postMessage, "Channels").
    log.warn("a direct message channel could not be opened", { error: error instanceof Error ? error : undefined });
    return userId;
  }
}
