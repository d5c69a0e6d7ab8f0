// Keeps an answer that shows a plan out of a public channel, such as a dry run in an incident's channel.

import { type Message, small } from "../../core/messages/message.ts";
import type { Reply } from "../../core/ports/surface.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import type { Deps } from "../deps.ts";

export async function replyWithAnswer(
  { people }: Pick<Deps, "people">,
  { isShared, channelId }: CommandContext,
  message: Message,
): Promise<Reply> {
  if (isShared !== true) return { kind: "message", message, audience: "asker" };

  const { shownPlan, attachments, parts } = message;
  const isHarmless = shownPlan === undefined || (shownPlan === "harmless" && attachments.length === 0);
  if (isHarmless) return { kind: "message", message, audience: "channel" };

  const channel = await people.channel(channelId, 0);
  if (!isRefusal(channel) && (channel.isDirect || channel.isPrivate === true))
    return { kind: "message", message, audience: "channel" };
  if (shownPlan === "harmless")
    return { kind: "message", message: { ...message, attachments: [] }, audience: "channel" };

  const why = small("Only you see this, since a plan is not shown in a public channel.");
  return { kind: "message", message: { ...message, parts: [...parts, why] }, audience: "asker" };
}
