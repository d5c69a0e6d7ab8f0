// Renders a request's card, which is updated until the request ends, and the replies to its requester.

import { formatApprovalDemands } from "../../approvals/quorum/may-vote.ts";
import {
  deadlineText,
  diffAttachment,
  lookingParts,
  noticeOf,
  plannedStartText,
  requesterText,
  riskParts,
  sentence,
  sentenceText,
  stateIcons,
  stateOf,
  stepParts,
  ticketSpan,
  voteParts,
} from "../../changes/render/request.ts";
import { fullName } from "../../core/kube/kube.ts";
import {
  type Button,
  bold,
  code,
  type Message,
  message,
  type Part,
  person,
  type Text,
  time,
} from "../../core/messages/message.ts";
import type { Progress } from "../../core/ports/clusters.ts";
import type { ApprovalStatus } from "../../core/ports/requests.ts";
import { formatRequester } from "../../core/records/agent.ts";
import { runbookChangeIn } from "../../core/records/plan.ts";
import { activeVotes, isOver, type Request } from "../../core/records/request.ts";
import { visible } from "../../core/text/visible.ts";
import { sentence as commands } from "../../core/verbs/command-text.ts";
import { stopButton } from "./canary-button.ts";
import { incidentParts } from "./card-incident.ts";
import { cardPlanParts } from "./card-plan.ts";

export interface CardFacts {
  readonly request: Request;
  /** null when nobody is waited for. */
  readonly standing: ApprovalStatus | null;
  readonly progress: Progress | null;
  /** The undo as a command to type, when there is one. */
  readonly undoCommand: string | null;
}

/** Attached to the first posting only: the whole diff. */
export function requestCard(facts: CardFacts): Message {
  const { request } = facts;
  const deadline = deadlineText(request);
  const parts: Part[] = [
    { kind: "heading", icon: stateIcons[request.state], text: request.plan.title },
    { kind: "text", text: stateText(facts) },
    ...lookingParts(request),
    ...progressParts(request, facts.progress),
    { kind: "text", text: whyText(request) },
    ...runParts(request),
    ...incidentParts(request),
    ...cardPlanParts(request.plan),
    ...diffInFormParts(request),
    ...voteParts(request),
    ...stepParts(request),
    ...demandParts(request),
    ...buttonParts(facts),
    { kind: "small", text: [...deadline, deadline.length === 0 ? "" : " · ", code(request.id)] },
  ];
  const attachments =
    (request.state === "planned" || request.state === "approved") && request.diffInForm !== true
      ? diffAttachment(request.plan, `${request.id}-v${request.version}`)
      : [];
  return message(noticeOf(request), parts, attachments);
}

function diffInFormParts({ diffInForm, state, id }: Request): readonly Part[] {
  if (diffInForm !== true) return [];
  const isAsked = state === "planned" || state === "pending";
  const where = isAsked ? "The approval form shows all of it." : `To read it: \`/ops request ${id}\``;
  return [{ kind: "text", icon: "info", text: commands(`Slack refused the file with the diff. ${where}`) }];
}

/** An earlier version's card: without buttons, with what changed since. */
export function replacedCard(request: Request, changed: readonly string[]): Message {
  const says = "The plan changed, so votes on this card no longer count. Vote on its new card below.";
  return message(`${request.plan.title}: version ${request.version} is replaced (${request.id})`, [
    { kind: "heading", icon: "undo", text: request.plan.title },
    { kind: "text", text: [bold("Replaced."), ` ${says}`] },
    { kind: "code", text: changed.join("\n") },
    { kind: "text", text: whyText(request) },
    ...cardPlanParts(request.plan),
    { kind: "small", text: [code(request.id), ` version ${request.version}`] },
  ]);
}

/** "@ana for @ben: “it crashes”". Their words come last, so that nothing in them can pass for the bot's. */
function whyText(request: Request): Text {
  const { requester, reason, beneficiary, authors, tickets = [], version } = request;
  const times = request.proposed?.count ?? 1;
  const others = authors.filter(({ userId }) => userId !== requester.userId);
  return [
    ...requesterText(requester),
    ...(beneficiary === undefined ? [] : [" for ", person(beneficiary.userId)]),
    ...tickets.flatMap((ticket): Text => [" · ", ticketSpan(ticket)]),
    ...others.flatMap(
      ({ userId }): Text => [
        request.plan.triggeredBy === undefined ? " · written by " : " · triggered by ",
        person(userId),
      ],
    ),
    ...(version > 1 ? [` · version ${version}, since the plan changed`] : []),
    ...(times > 1 ? [` · proposed ${times} times`] : []),
    reason === null ? ": no reason given" : `${requester.agent ? ". The agent wrote" : ""}: “${visible(reason)}”`,
  ];
}

function runParts({ under, plan, state, askedIn }: Request): readonly Part[] {
  if (state === "verifying" && (runbookChangeIn(plan)?.repeat === null || plan.end?.canary !== undefined))
    return [{ kind: "text", text: ["Its progress is in ", { kind: "channel", channelId: askedIn.channelId }, "."] }];
  if (under === undefined) return [];
  const why = visible(under.why ?? "The policy now asks for more approvals.");
  return [
    {
      kind: "text",
      icon: "info",
      text: [
        `Step “${under.step}” of ${under.run === undefined ? "request" : "run"} `,
        code(under.run ?? under.request),
        `, as the account ${under.account}. ${why}`,
      ],
    },
  ];
}

function stateText({ request, standing, progress }: CardFacts): Text {
  if (standing !== null && standing.missing !== "")
    return [`Waiting for ${standing.missing}.`, ...plannedStartText(request)];
  const state = stateOf(request).replace(/^(?:is|was) /, "");
  const words: Text = [bold(sentence(state)), ...plannedStartText(request)];
  // While it goes on, the bar says how far it is.
  const isTold = request.says === "" || (progress !== null && progressParts(request, progress).length > 0);
  if (isTold) return words;
  // "Denied by ben" says that it was denied.
  const says = sentenceText(request.says);
  return request.says.startsWith(state) ? says : [...words, " ", ...says];
}

/** What an approval takes beyond the click, while approvals are asked for. */
function demandParts({ requirement, state }: Request): readonly Part[] {
  const isAsked = state === "planned" || state === "pending";
  const words = isAsked && requirement !== null ? formatApprovalDemands(requirement) : [];
  return words.length === 0 ? [] : [{ kind: "text", icon: "info", text: commands(words.join(" ")) }];
}

function progressParts(request: Request, progress: Progress | null): readonly Part[] {
  if (progress === null || (request.state !== "verifying" && request.state !== "executing")) return [];
  const { done, total, says, broken } = progress;
  const bar: Part = { kind: "progress", done, total, label: says };
  if (broken === undefined) return [bar];
  const why = " is broken, and its StatefulSet replaces it only once it is deleted.";
  return [bar, { kind: "text", icon: "warn", text: ["Pod ", code(broken.name), why] }];
}

function buttonParts({ request, progress, undoCommand }: CardFacts): readonly Part[] {
  const value = `${request.id}:${request.version}`;
  if (request.state === "pending" || request.state === "approved")
    return [{ kind: "buttons", buttons: votingButtons(request, value) }];
  if (request.state === "verifying" && runbookChangeIn(request.plan) !== undefined)
    return [{ kind: "buttons", buttons: [{ action: "run-command", label: "Progress", value: `runs ${request.id}` }] }];
  if (request.state === "verifying" && request.plan.end?.canary !== undefined)
    return [{ kind: "buttons", buttons: [stopButton(request.id)] }];
  if (request.state === "verifying") {
    const stop: Button = { action: "cancel-request", label: "Stop watching", value };
    return [{ kind: "buttons", buttons: [...deletionButtons(request, progress), stop] }];
  }
  if (isOver(request) && undoCommand !== null && request.execution !== null) {
    return [{ kind: "buttons", buttons: [{ action: "run-command", label: "Plan the undo", value: undoCommand }] }];
  }
  return [];
}

/** A request of its own, for whoever presses it. */
function deletionButtons({ id }: Request, progress: Progress | null): readonly Button[] {
  const broken = progress?.broken;
  if (broken === undefined) return [];
  const value = `delete ${fullName(broken)} because ${id} waits for it`;
  return [{ action: "run-command", label: "Plan to delete the broken pod", value }];
}

/** Until it starts it can be denied, and whoever has voted may take that back: one button for all, on the one card. */
function votingButtons(request: Request, value: string): readonly Button[] {
  const approve: Button = { action: "open-approve", label: "Review and approve", style: "primary", value };
  const deny: Button = { action: "open-deny", label: "Deny", style: "danger", value };
  const looking: Button = { action: "start-looking", label: "I'm looking", value };
  const notMe: Button = { action: "stop-looking", label: "Not me", value };
  const takeBack: Button = { action: "withdraw-vote", label: "Take my vote back", value };
  return [
    ...(request.state === "pending" ? [approve] : []),
    ...(request.requirement === null ? [] : [deny]),
    ...(request.state === "pending" ? [looking] : []),
    ...(request.looking === undefined ? [] : [notMe]),
    ...(activeVotes(request).length === 0 ? [] : [takeBack]),
    { action: "show-request", label: "Details", value },
    { action: "cancel-request", label: "Cancel", value },
  ];
}

export interface AskedFacts {
  readonly request: Request;
  readonly standing: ApprovalStatus | null;
  readonly approvalsChannel: string;
  /** Why nothing starts now, even if approved; null if nothing is halted. */
  readonly halted: string | null;
}

/** The immediate reply to the requester, where they typed the command. */
export function askedMessage({ request, standing, approvalsChannel, halted }: AskedFacts): Message {
  const hold: readonly Part[] = halted === null ? [] : [{ kind: "text", icon: "stop", text: commands(halted) }];
  if (request.requirement === null && halted !== null)
    return message(`${request.id} is on hold: ${request.plan.title}`, [
      { kind: "text", icon: "wait", text: [code(request.id), ` ${request.plan.title}. It needs no approvals.`] },
      ...hold,
    ]);
  if (request.requirement === null) {
    return message(`${request.id} starts: ${request.plan.title}`, [
      {
        kind: "text",
        icon: "run",
        text: [
          code(request.id),
          ` ${request.plan.title}. It needs no approvals and starts `,
          ...startText(request),
          ". You get the result here.",
        ],
      },
    ]);
  }
  const missing = standing === null || standing.missing === "" ? "approvals" : standing.missing;
  return message(`${request.id} waits for ${missing}`, [
    // The requester may not mean it, and may never open the card.
    ...riskParts(request.plan.risks.filter(({ kind }) => kind === "bad-revision")),
    {
      kind: "text",
      icon: "wait",
      text: [
        code(request.id),
        ` ${request.plan.title}: waiting for ${missing}. Its card is in `,
        { kind: "channel", channelId: approvalsChannel },
        `, open until `,
        time(request.expiresAt),
        ".",
      ],
    },
    ...hold,
  ]);
}

/** The reply to a repeated command whose request already exists. */
export function askedBeforeMessage(
  first: Request,
  { missing, link }: { readonly missing: string; readonly link: string | null },
): Message {
  const waits = first.state === "planned" || first.state === "pending";
  const standing = waits ? `waits for ${missing || "approvals"}` : stateOf(first);
  const card: Text = link === null ? ["The card is in "] : [{ kind: "link", url: link, text: "Its card" }, " is in "];
  return message(`You already requested this: ${first.id} ${standing}`, [
    {
      kind: "text",
      icon: "info",
      text: [
        "You already requested this at ",
        time(first.createdAt),
        ": ",
        code(first.id),
        ` ${first.plan.title}. It ${standing}. `,
        ...card,
        { kind: "channel", channelId: first.card.channelId },
        ...(waits
          ? [". To start over, cancel it first: ", code(`/ops cancel ${first.id}`)]
          : [". Try again when it is done."]),
      ],
    },
  ]);
}

/** Somebody else asked first. Their title and reason are left to their card. */
export function duplicateMessage(
  first: Request,
  { missing, link }: { readonly missing: string; readonly link: string | null },
): Message {
  const waits = first.state === "planned" || first.state === "pending";
  const standing = waits ? `waits for ${missing || "approvals"}` : stateOf(first);
  const asked = `${visible(formatRequester(first.requester))} already asked for this: `;
  const card: Text = link === null ? ["The card is in "] : [{ kind: "link", url: link, text: "Its card" }, " is in "];
  const channel = { kind: "channel", channelId: first.card.channelId } as const;
  const noVote = waits ? ". Your command is not a vote. If that request does not go through, ask again." : ".";
  return message(`${asked}${first.id} ${standing}`, [
    { kind: "text", icon: "info", text: [asked, code(first.id), `. It ${standing}. `, ...card, channel, noVote] },
  ]);
}

function startText({ plan, createdAt }: Request): Text {
  return plan.notBefore !== undefined && plan.notBefore > createdAt ? ["at ", time(plan.notBefore)] : ["now"];
}

export function resultMessage(request: Request, undoCommand: string | null): Message {
  const parts: Part[] = [
    {
      kind: "text",
      icon: stateIcons[request.state],
      text: [
        person(request.requester.userId),
        " ",
        code(request.id),
        ` ${stateOf(request)}: ${request.plan.title}.`,
        ...(request.says === "" || request.alreadyDone !== undefined ? [] : [" ", ...sentenceText(request.says)]),
      ],
    },
    ...stepParts(request),
  ];
  if (undoCommand !== null && request.execution !== null)
    parts.push({ kind: "buttons", buttons: [{ action: "run-command", label: "Plan the undo", value: undoCommand }] });
  return message(noticeOf(request), parts);
}
