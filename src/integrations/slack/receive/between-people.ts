// Moves a command from a direct message between people to the sender's direct messages with the bot.
// No app can join such a conversation or see who reads it, so the bot shows nothing there to anybody but the sender.
import { within } from "../../../core/async/within.ts";
import type { SlackContext } from "./context.ts";
import type { Incoming } from "./incoming.ts";

/** It comes before the acknowledgement. The channel is cached after the first time. */
const lookupMs = 1_000;

type Movable = Extract<Incoming, { kind: "command" | "button" }>;

export const isInDirectMessage = (incoming: Incoming): incoming is Movable =>
  (incoming.kind === "command" || incoming.kind === "button") && incoming.origin.channelId.startsWith("D");

/** Unchanged if the conversation is the one with the bot, or if Slack does not say which that is. */
export async function movedToBot(talk: SlackContext, incoming: Movable): Promise<Movable> {
  const { origin, trigger } = incoming;
  const asked = talk.directChannel(origin.account.userId).catch(() => "");
  const channelId = await within(talk.clock, lookupMs, asked, () => "");
  if (channelId === "" || channelId === origin.channelId) return incoming;
  return { ...incoming, origin: { ...origin, channelId, threadTs: null }, trigger: { ...trigger, isMoved: true } };
}
