// `watch mute` and `watch unmute`: keep one cause from being posted again in this channel for a while.

import { time } from "../../core/messages/message.ts";
import { notice } from "../../core/messages/notice.ts";
import type { Notice } from "../../core/records/watch.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { dayMs, formatDuration } from "../../core/time/duration.ts";
import { defineOwn } from "../../core/verbs/action.ts";
import { optionalParsedWord, parsedWord, withKeyword } from "../../core/verbs/params.ts";
import { readDuration } from "../../core/verbs/read-args.ts";

import type {} from "../../features/watches/model/mutes.ts";
import type { Watches } from "../../features/watches/model/port.ts";

const maxMuteMs = 30 * dayMs;

const maxChoices = 20;

const id = parsedWord(
  { usage: "NAME", summary: "what the message is about, or its id, which its Mute button gives" },
  (text) => text.toLowerCase(),
);

interface MessageSearch {
  readonly channelId: string;
  readonly name: string;
  /** What the refusal calls the message, such as “an open message”. */
  readonly what: string;
  readonly fits: (notice: Notice) => boolean;
  readonly commandFor: (id: string) => string;
}

/** Returns the id of the message that the search matches, or refuses unless there is exactly one. */
async function findMessage(watches: Watches, search: MessageSearch): Promise<string | Refusal> {
  const { channelId, name, what, fits, commandFor } = search;
  if (/^n-[0-9a-f]{12}$/.test(name)) return name;
  const found = (await watches.messagesAbout(channelId, name)).filter(fits);
  const [first] = found;
  if (first === undefined)
    return refuse("no-such-watch", `No watch has ${what} about “${name}” in this channel.`, "See `/ops watches`");
  if (found.length === 1) return first.id;
  const choices = found.slice(0, maxChoices).map((match) => ({ label: match.title, command: commandFor(match.id) }));
  return refuse("ambiguous-target", `Which of ${found.length} messages?`, "Choose one.", choices);
}

function readMuteDuration(text: string): number | Refusal {
  const ms = readDuration(text);
  if (isRefusal(ms) || (ms > 0 && ms <= maxMuteMs)) return ms;
  return refuse("bad-argument", "A mute lasts between 1s and 30d.", "To stop for good: `/ops unwatch`");
}

export const mute = defineOwn({
  name: "watch mute",
  stops: false,
  summary: "Keep one cause from being posted again in this channel",
  examples: ["watch mute checkout", "watch mute n-4f0a7c21d9e3 for 7d"],
  params: {
    id,
    for: withKeyword(
      "for",
      optionalParsedWord(
        { usage: "DURATION", summary: "how long; a day by default", formSummary: "a day by default" },
        readMuteDuration,
      ),
    ),
  },
  needs: ["mutes", "watches"],
  async run({ mutes, watches }, args, { channelId, requestedAt }) {
    const length = args.for === undefined ? "" : ` for ${formatDuration(args.for)}`;
    const found = await findMessage(watches, {
      channelId,
      name: args.id,
      what: "an open message",
      fits: ({ state }) => state === "open",
      commandFor: (messageId) => `watch mute ${messageId}${length}`,
    });
    if (isRefusal(found)) return found;
    const until = requestedAt + (args.for ?? dayMs);
    const muted = await mutes.set({ id: found, channelId, until });
    if (isRefusal(muted)) return muted;
    const weekButton = {
      action: "run-command",
      label: "Mute for a week",
      value: `watch mute ${found} for 7d`,
    } as const;
    return notice("ok", ["Muted until ", time(until), `: ${muted.title}`], args.for === undefined ? [weekButton] : []);
  },
});

export const unmute = defineOwn({
  name: "watch unmute",
  stops: false,
  summary: "End the mute of a watch's message",
  examples: ["watch unmute checkout"],
  params: { id },
  needs: ["mutes", "watches"],
  async run({ mutes, watches }, args, { channelId, requestedAt }) {
    const found = await findMessage(watches, {
      channelId,
      name: args.id,
      what: "a muted message",
      fits: ({ muted }) => muted !== null && muted.until > requestedAt,
      commandFor: (messageId) => `watch unmute ${messageId}`,
    });
    if (isRefusal(found)) return found;
    const unmuted = await mutes.set({ id: found, channelId, until: null });
    return isRefusal(unmuted) ? unmuted : notice("ok", [`No longer muted: ${unmuted.title}`]);
  },
});
