// `watches`: lists what this channel watches, the person's own watches, and annotations that do nothing.

import { bold, message, type Part, type Piece, personName, type Text, time } from "../../core/messages/message.ts";
import type { Watch } from "../../core/records/watch.ts";
import { counted } from "../../core/text/plural.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { sentence } from "../../core/verbs/command-text.ts";
import { formatScope, formatTopics } from "../../features/watches/model/format.ts";

export const watches = defineRead({
  name: "watches",
  // Runbooks and schedules have no channel of their own to ask about.
  usableBy: [],
  shows: [],
  summary: "List what this channel watches",
  examples: ["watches"],
  params: {},
  needs: ["watches"],
  observe: ({ watches: port }, _args, { channelId }) => port.list(channelId),
  answer({ ofChannel, own, ignored }, _args, { isShared }) {
    const text =
      ofChannel.length === 0
        ? "This channel watches nothing."
        : `This channel has ${counted(ofChannel.length, "watch", "watches")}.`;
    const hint = ofChannel.length === 0 ? "To begin: `/ops watch NAMESPACE`" : "To end one: `/ops unwatch`";
    const rows = [...sortWatches(ofChannel), ...(isShared ? [] : [...sortWatches(own), ...sortWatches(ignored)])].map(
      renderRow,
    );
    const parts: readonly Part[] = [
      { kind: "text", icon: "info", text: [text] },
      ...(rows.length === 0 ? [] : [{ kind: "list", rows, toSee: "This channel's stand first." } as const]),
      { kind: "small", text: sentence(hint) },
    ];
    return message(text, parts);
  },
});

const sortWatches = (watches: readonly Watch[]): readonly Watch[] =>
  watches.toSorted((a, b) => formatScope(a.scope).localeCompare(formatScope(b.scope), "en"));

function renderRow({
  scope,
  topics,
  source,
  createdBy,
  channelId,
  suspended,
  expiresAt,
  isUntilHealthy,
}: Watch): readonly Piece[] {
  const name = bold(formatScope(scope));
  const ends: Text = expiresAt === undefined ? [] : [", until ", time(expiresAt)];
  if (isUntilHealthy) return [{ kind: "text", icon: "wait", text: [name, ": tells you when it is healthy", ...ends] }];
  const from = source === "annotation" ? "its annotation" : "the configuration";
  if (channelId === "")
    return [
      { kind: "text", icon: "warn", text: [name, `: a watch that ${from} asks for has not begun. ${suspended}`] },
    ];
  const text = [name, `: ${formatTopics(topics)}. By `, createdBy ? personName(createdBy.userId) : from, ...ends, "."];
  if (suspended === undefined) return [{ kind: "text", text }];
  return [{ kind: "text", icon: "warn", text: [...text, " Suspended: ", ...sentence(suspended)] }];
}
