// Moves a command from a direct message between two or more people to the sender's direct messages with the bot.
// The bot is not in such a conversation and can't see who reads it, so it shows nothing there to anybody but the sender.
import { withTimeout } from "../../../core/async/timeout.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { SlackContext } from "./context.ts";
import type { Incoming } from "./incoming.ts";

/** The lookup delays the acknowledgement. The channel is cached after the first time. */
const lookupMs = 1_000;

type Movable = Extract<Incoming, { kind: "command" | "button" }>;

export const isInDirectMessage = (incoming: Incoming): incoming is Movable =>
  (incoming.kind === "command" || incoming.kind === "button") &&
  (incoming.origin.channelId.startsWith("D") || incoming.trigger.isGroupNamed === true);

/** Moves nothing if the bot is in the conversation, or if Slack does not return the sender's channel with the bot. */
export async function moveToBotChannel(slack: SlackContext, incoming: Movable): Promise<Movable> {
  const { origin, trigger } = incoming;
  const lookup = slack.directChannel(origin.account.userId).catch(() => "");
  const [channelId, isVisible] = await Promise.all([
    withTimeout(slack.clock, lookupMs, lookup, () => ""),
    trigger.isGroupNamed === true && withTimeout(slack.clock, lookupMs, canSee(slack, origin.channelId), () => false),
  ]);
  if (channelId === "" || channelId === origin.channelId || isVisible) return incoming;
  return { ...incoming, origin: { ...origin, channelId, threadTs: null }, trigger: { ...trigger, isMoved: true } };
}

/** A shortcut is about a message of its conversation, so it can't be moved. */
export async function checkGroupShortcut(
  slack: SlackContext,
  { origin, trigger }: Extract<Incoming, { kind: "apply-message" | "about-message" }>,
): Promise<Refusal | null> {
  if (trigger.isGroupNamed !== true || (await canSee(slack, origin.channelId))) return null;
  return refuse(
    "identity-unknown",
    "The bot can't see this direct message.",
    "Use a channel, or your direct messages with the bot.",
  );
}

/** A group can include the bot, and a channel can have any name. */
function canSee({ clients }: SlackContext, channel: string): Promise<boolean> {
  return clients.urgent.call("conversations.info", { channel }).then(
    () => true,
    () => false,
  );
}
