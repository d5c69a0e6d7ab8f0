// Builds the outbox messages for a request's transitions. Pure, so that they are stored in the same transaction.

import type { Effect, RequesterNews } from "../../approvals/lifecycle/events.ts";
import { type IsMatched, matchedRiskFilter } from "../../approvals/policy/matched-risks.ts";
import { voteButtons } from "../../changes/render/review.ts";
import type { Json } from "../../core/json/json.ts";
import { message, type Part, person } from "../../core/messages/message.ts";
import { buttonRow } from "../../core/messages/notice.ts";
import type { Progress } from "../../core/ports/clusters.ts";
import { isPartlyWritten } from "../../core/records/applied-progress.ts";
import { isLargePlan, largeCardIntervalMs } from "../../core/records/large-request.ts";
import { hasLastingEnded } from "../../core/records/lasting.ts";
import type { OutboxMessage } from "../../core/records/outbox.ts";
import type { Invocation } from "../../core/records/plan.ts";
import { isApprovedWithRun, isOver, isUnmerged, type Request } from "../../core/records/request.ts";
import { runsDuringHalt } from "../../core/records/runs-during-halt.ts";
import { isErasedCommand } from "../../core/records/secret-input.ts";
import { hasWrittenNothing } from "../../core/records/unwritten.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import { sentence } from "../../core/verbs/command-text.ts";
import { joinTargets, splitByTarget } from "../../core/verbs/more-targets.ts";
import type { Deps } from "../deps.ts";
import { approvalRequestMessage, unansweredMessage } from "../render/approval-request.ts";
import { replacedCard, requestCard, resultMessage } from "../render/card.ts";
import { requesterNewsMessage } from "../render/requester-news.ts";
import { voteNoteMessage } from "../render/vote-note.ts";
import { commandText } from "../resolve/command-text.ts";
import { isRollback } from "../temporary/rollbacks.ts";
import { cardKey } from "./card-key.ts";
import { asHalted, formatHalt } from "./on-hold.ts";

/** The dependencies for rendering a card. */
export type CardDeps = Pick<Deps, "verbs" | "policy" | "pageUrl">;

/** Returns the messages for one effect of a transition. Jobs and locks have none. */
export function requestMessages(
  deps: CardDeps & Pick<Deps, "linkTo">,
  request: Request,
  { effect, halted }: { readonly effect: Effect; readonly halted: Json | null },
): readonly OutboxMessage[] {
  if (isApprovedWithRun(request)) return [];
  switch (effect.kind) {
    case "audit":
      return effect.event.code === "vote.cast" ? noteMessages(request) : [];
    case "tell":
      return effect.recipients.map(({ userId }) => threadNotification(request, userId, effect));
    case "news":
      return newsMessages(request, effect);
    case "ask": {
      // If there is nobody to name, the card's channel itself is notified.
      const hasApprovers = effect.mentioned.length + effect.named.length > 0;
      const base = hasApprovers ? approvalRequestMessage(request, effect) : unansweredMessage(request, deps.linkTo);
      const message = { ...base, parts: [...base.parts, ...buttonRow(hasApprovers ? voteButtons(request) : [])] };
      return [
        {
          ...inThread(request, `ask:${request.id}:${request.revision}`, message),
          ...(hasApprovers ? {} : toCardChannel(request)),
        },
      ];
    }
    case "card":
      return [buildStepCard(deps, request, { halted }), ...(isOver(request) ? resultMessages(deps, request) : [])];
    default:
      return [];
  }
}

export interface CardState {
  readonly halted: Json | null;
  readonly progress?: Progress | null;
  /** The missing approvals and who can give them, if that was looked up. */
  readonly missing?: string | undefined;
}

export function buildCard(
  deps: CardDeps,
  stored: Request,
  { halted, progress = null, missing }: CardState,
): OutboxMessage {
  const haltText = halted === null || runsDuringHalt(stored) ? null : formatHalt(halted);
  const request = asHalted(stored, haltText);
  const isWaiting = request.state === "pending" || request.state === "planned";
  const needed = missing ?? (isWaiting ? request.says : undefined);
  const approvalStatus = needed === undefined ? null : { missing: needed, eligible: [], because: "" };
  const facts = { request, approvalStatus, progress, undoCommand: undoCommand(deps, request) };
  const isMatched: IsMatched = (risk) => matchedRiskFilter(deps.policy(), request)(risk);
  return card(
    request,
    requestCard({ ...facts, isMatched, halted: haltText, pageUrl: deps.pageUrl?.(request.id) ?? null }),
  );
}

/**
 * Builds the card after a step of its request. It is held for the next step, unless people wait for it: when voting
 * opens, after break-glass, during a halt, and at the end.
 */
export function buildStepCard(deps: CardDeps, request: Request, state: CardState): OutboxMessage {
  const opensVote =
    request.state === "pending" &&
    request.votes.every(({ grant }) => grant !== undefined) &&
    state.missing !== undefined;
  const isAwaited = opensVote || request.brokenGlass !== undefined || state.halted !== null || isOver(request);
  const card = { ...buildCard(deps, request, state), routine: !isAwaited };
  return request.execution !== null && isLargePlan(request.plan) ? { ...card, intervalMs: largeCardIntervalMs } : card;
}

/** The card that was voted on says that it no longer counts, and keeps what it showed. */
export function buildReplacedCard(request: Request, changed: readonly string[]): OutboxMessage {
  return card(request, replacedCard(request, changed));
}

/** An object that the request did not write may be somebody else's by now. */
function findUndoInvocation({ plan: { undo, changes }, execution }: Request): Invocation | undefined {
  if (undo.kind === "command") return undo.invocation;
  const written = execution?.steps.filter(({ state }) => state === "written" || state === "found-done") ?? [];
  return written.length === changes.length
    ? undo.offers?.find(({ change }) => change === undefined)?.invocation
    : undefined;
}

export function undoCommand(deps: Pick<Deps, "verbs">, request: Request): string | null {
  const { undo, applied } = request.plan;
  if (applied?.hasUndo === true) return writtenIndexes(request).length === 0 ? null : `undo ${request.id} --dry-run`;
  const invocation = findUndoInvocation(request);
  // No undo is offered for an automatic undo, or for a change that was already undone.
  const state = request.autoUndo?.state;
  if (invocation === undefined || request.undoes !== undefined || state === "requested" || state === "undone")
    return null;
  if (isErasedCommand(request.plan, invocation)) return null;
  if (request.timedStatus?.isReturned || hasLastingEnded(request) || hasWrittenNothing(request)) return null;
  if (request.execution !== null && (isUnmerged(request) || request.execution.commit?.replacedAt)) return null;
  const action = deps.verbs.get(invocation.verb);
  if (action === undefined) return null;

  const isSeveral = undo.kind === "command" && invocation.args.others !== undefined;
  const args = isSeveral ? onlyWritten(action, invocation.args, request) : invocation.args;
  return args === null ? null : `${commandText(action, args)} --dry-run`;
}

/** Such an undo has one target for each change. An object that the request did not write may have somebody else's value. */
function onlyWritten(action: AnyAction, args: Invocation["args"], request: Request): Invocation["args"] | null {
  if (request.execution === null) return args;

  const written = writtenIndexes(request);
  const undone = splitByTarget(action, args).filter((_, index) => written.includes(index));
  return undone.length === 0 ? null : joinTargets(action, undone);
}

function writtenIndexes({ execution }: Request): readonly number[] {
  const steps = execution?.steps ?? [];
  return steps.filter(({ state }) => ["written", "changed", "found-done"].includes(state)).map(({ index }) => index);
}

function card(request: Request, message: OutboxMessage["message"]): OutboxMessage {
  return {
    key: cardKey(request),
    living: true,
    ...toCardChannel(request),
    message,
    request: request.id,
    lane: "card",
    ...urgency(request),
    ...(request.execution !== null && !isOver(request) && { isRunning: true }),
  };
}

/** Also reports the outcome where the request was made, unless that is the card's own channel. */
function resultMessages(deps: CardDeps, request: Request): readonly OutboxMessage[] {
  const { askedIn, card: posted } = request;
  if (askedIn.channelId === posted.channelId) return isPartlyWritten(request) ? [stoppedInThread(deps, request)] : [];
  // The card of its automatic undo is posted there, and has more detail.
  if (request.state === "superseded" && ["requested", "held"].includes(request.autoUndo?.state ?? "")) return [];
  const to = whereAsked(request);
  const message = resultMessage(request, undoCommand(deps, request));
  return [{ key: `result:${request.id}`, living: false, to, message, request: request.id, lane: "answer" }];
}

/** An edit of the card notifies nobody, and a release that is half written needs its requester. */
function stoppedInThread(deps: CardDeps, request: Request): OutboxMessage {
  return inThread(request, `result:${request.id}`, resultMessage(request, undoCommand(deps, request)));
}

/** Passes on the note of the vote that was just cast. An agent reads it in its plan, so its person gets it directly. */
function noteMessages(request: Request): readonly OutboxMessage[] {
  const { id, askedIn, card: posted, requester } = request;
  const message = voteNoteMessage(request);
  const isAtCard = askedIn.channelId === posted.channelId;
  // The result quotes a denial that ends the request.
  if (message === null || (request.state === "denied" && !isAtCard)) return [];
  const note = { ...inThread(request, `note:${id}:${request.revision}`, message), lane: "answer" } as const;
  if (requester.agent !== undefined) return [{ ...note, to: { channelId: requester.userId, thread: null } }];
  return [isAtCard ? note : { ...note, to: whereAsked(request) }];
}

const whereAsked = ({ askedIn: { channelId, ts } }: Request): OutboxMessage["to"] => ({
  channelId,
  thread: ts === null ? null : { ts },
});

/** The result says the same of an expiry, where it is posted. */
function newsMessages(request: Request, news: RequesterNews): readonly OutboxMessage[] {
  const { id, revision, state, askedIn, card: posted } = request;
  if (state === "expired" && askedIn.channelId !== posted.channelId) return [];
  return [inThread(request, `tell:${id}:${revision}:requester`, requesterNewsMessage(request, news))];
}

/** Mentions the person in the card's thread, so that they are notified and the message stays with the request. */
function threadNotification(
  request: Request,
  userId: string,
  { message: text, changed = [] }: Extract<Effect, { kind: "tell" }>,
): OutboxMessage {
  const parts: Part[] = [{ kind: "text", icon: "info", text: [person(userId), " ", ...sentence(text)] }];
  if (changed.length > 0) parts.push({ kind: "code", text: changed.join("\n") });
  return inThread(request, `tell:${request.id}:${request.revision}:${userId}`, message(text, parts));
}

function inThread(request: Request, key: string, message: OutboxMessage["message"]): OutboxMessage {
  const to = { channelId: request.card.channelId, thread: { key: cardKey(request) } };
  return { key, living: false, to, message, request: request.id, lane: "story", ...urgency(request) };
}

function urgency(request: Request): Pick<OutboxMessage, "isUrgent"> {
  const isAbort = request.plan.verb === "abort";
  return request.incident !== undefined || isRollback(request) || isAbort ? { isUrgent: true } : {};
}

function toCardChannel({ card: { channelId } }: Request): Pick<OutboxMessage, "to"> {
  return { to: { channelId, thread: null } };
}
