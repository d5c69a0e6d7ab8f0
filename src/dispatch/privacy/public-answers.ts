// Keeps an answer that shows a plan out of a public channel, such as a dry run in an incident's channel.

import { hasHarmlessOutcome, showingValues } from "../../changes/harmless.ts";
import { parseRequestId } from "../../core/ids.ts";
import { type Message, small } from "../../core/messages/message.ts";
import type { Reply } from "../../core/ports/surface.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import type { Deps } from "../deps.ts";

/** A channel counts as public unless Slack says now that it is not. */
export async function goesToPublic(
  { people }: Pick<Deps, "people">,
  { isShared, channelId }: CommandContext,
): Promise<boolean> {
  if (isShared !== true) return false;
  const channel = await people.channel(channelId, 0);
  return isRefusal(channel) || !(channel.isDirect || channel.isPrivate === true);
}

/** Marks an answer that repeats texts of these requests, unless all of them are harmless. */
export async function withQuoted(
  { store }: Pick<Deps, "store">,
  answer: Message,
  ids: Iterable<string>,
): Promise<Message> {
  for (const id of [...ids].flatMap((one) => parseRequestId(one) ?? [])) {
    const request = await store.requests.get(id);
    if (request !== null && !hasHarmlessOutcome(request.plan)) return showingValues(answer);
  }
  return answer;
}

export async function replyWithAnswer(
  deps: Pick<Deps, "people">,
  context: CommandContext,
  message: Message,
): Promise<Reply> {
  if (context.isShared !== true) return { kind: "message", message, audience: "asker" };

  const { shownPlan, attachments, parts } = message;
  const isHarmless = shownPlan === undefined || (shownPlan === "harmless" && attachments.length === 0);
  if (isHarmless || !(await goesToPublic(deps, context))) return { kind: "message", message, audience: "channel" };
  if (shownPlan === "harmless")
    return { kind: "message", message: { ...message, attachments: [] }, audience: "channel" };

  const why = small("Only you see this, since it shows requests with values, and this channel is public.");
  return { kind: "message", message: { ...message, parts: [...parts, why] }, audience: "asker" };
}
