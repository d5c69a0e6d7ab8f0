// Offers a change that Slack delivered late as a button, since things may have moved on since it was typed.

import { time } from "../core/messages/message.ts";
import type { CommandInput, Reply } from "../core/ports/surface.ts";
import type { Refusal } from "../core/refusal.ts";
import { formatDuration, minuteMs } from "../core/time/duration.ts";
import type { Deps } from "./deps.ts";
import { commandShown, offerMessage, useOffer } from "./message-offer.ts";
import { refusal } from "./refused.ts";
import type { Parsed } from "./resolve/parsed.ts";

/** These only keep changes from starting, or add to a timeline. Any other verb but a read is offered. */
const runsLate = ["halt", "cancel", "stop run", "note"];

/** Returns null if the command may run. */
export async function offerIfLate(deps: Deps, input: CommandInput, parsed: Parsed): Promise<Reply | null> {
  const { late } = input.origin;
  const { action, dryRun } = parsed;
  if (late === undefined) return null;
  if ("token" in late) return useOffer(deps, input, late.token);
  if (action.kind === "read" || (action.kind === "change" && dryRun) || runsLate.includes(action.name)) return null;

  const text = [
    `Nothing was done, because ${formatDelay(late.ageMs)}: `,
    ...commandShown(deps, input),
    ". Sent: ",
    time(late.sentAt),
    ". Do you still want it?",
  ];
  return offerMessage(deps, input, { messageId: late.messageId, text });
}

export const formatDelay = (ageMs: number): string =>
  `Slack delivered this ${formatDuration(Math.round(ageMs / minuteMs) * minuteMs)} late`;

/** A question or a form comes in place of the offer, and its buttons lead to a change too. */
export function withAgeIfLate({ origin: { late } }: CommandInput, reply: Reply): Reply {
  if (late === undefined || "token" in late) return reply;
  const dated = (text: string): string => `Nothing was done yet, and ${formatDelay(late.ageMs)}. ${text}`;
  const datedRefusal = (why: Refusal): Refusal => ({ ...why, message: dated(why.message) });
  if (reply.kind === "refusal" && reply.refusal.choices?.length) return refusal(datedRefusal(reply.refusal));
  if (reply.kind !== "form") return reply;
  const { intro, title, lacks } = reply.form;
  return {
    ...reply,
    form: { ...reply.form, intro: dated(intro || title), ...(lacks && { lacks: datedRefusal(lacks) }) },
  };
}
