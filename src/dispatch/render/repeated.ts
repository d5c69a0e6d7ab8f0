// Renders the replies to a command whose request already exists.

import { formatState } from "../../changes/render/request.ts";
import { code, type Message, message, type Text, time } from "../../core/messages/message.ts";
import { formatRequester } from "../../core/records/agent-names.ts";
import type { Request } from "../../core/records/request.ts";
import { visible } from "../../core/text/visible.ts";

/** The reply to a repeated command whose request already exists. */
export function askedBeforeMessage(
  first: Request,
  { missing, link }: { readonly missing: string; readonly link: string | null },
): Message {
  const isWaiting = first.state === "planned" || first.state === "pending";
  const statusText = isWaiting ? `waits for ${missing || "approvals"}` : formatState(first);
  const card: Text = link === null ? ["The card is in "] : [{ kind: "link", url: link, text: "Its card" }, " is in "];
  return message(`You already requested this: ${first.id} ${statusText}`, [
    {
      kind: "text",
      icon: "info",
      text: [
        "You already requested this at ",
        time(first.createdAt),
        ": ",
        code(first.id),
        ` ${first.plan.title}. It ${statusText}. `,
        ...card,
        { kind: "channel", channelId: first.card.channelId },
        ...(isWaiting
          ? [". To start over, cancel it first: ", code(`/ops cancel ${first.id}`)]
          : [". Try again when it is done."]),
      ],
    },
  ]);
}

/** The reply when somebody else requested it first. Their title and reason are shown only on their card. */
export function duplicateMessage(
  first: Request,
  { missing, link }: { readonly missing: string; readonly link: string | null },
): Message {
  const isWaiting = first.state === "planned" || first.state === "pending";
  const statusText = isWaiting ? `waits for ${missing || "approvals"}` : formatState(first);
  const opening = `${visible(formatRequester(first.requester))} already asked for this: `;
  const card: Text = link === null ? ["The card is in "] : [{ kind: "link", url: link, text: "Its card" }, " is in "];
  const channel = { kind: "channel", channelId: first.card.channelId } as const;
  const noVote = isWaiting ? ". Your command is not a vote. If that request does not go through, ask again." : ".";
  return message(`${opening}${first.id} ${statusText}`, [
    { kind: "text", icon: "info", text: [opening, code(first.id), `. It ${statusText}. `, ...card, channel, noVote] },
  ]);
}

/** The same message for a channel or a thread. It is never updated, so it does not mention the state. */
export function sharedRepeatMessage(
  first: Request,
  { isOwn, link }: { readonly isOwn: boolean; readonly link: string | null },
): Message {
  const opening = isOwn
    ? "You already requested this: "
    : `${visible(formatRequester(first.requester))} already asked for this: `;
  const card: Text = link === null ? ["Its card"] : [{ kind: "link", url: link, text: "Its card" }];
  const channel = { kind: "channel", channelId: first.card.channelId } as const;
  const noVote = isOwn ? "" : " Your command is not a vote.";
  return message(`${opening}${first.id}`, [
    {
      kind: "text",
      icon: "info",
      text: [opening, code(first.id), ". ", ...card, " in ", channel, ` shows its state.${noVote}`],
    },
  ]);
}
