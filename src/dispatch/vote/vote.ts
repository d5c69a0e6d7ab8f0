// Opens the vote form from the stored request, and casts or withdraws a vote.

import { unreadableRequestRefusal } from "../../approvals/lifecycle/unreadable.ts";
import { matchedRiskFilter } from "../../approvals/policy/matched-risks.ts";
import { formatExamples } from "../../approvals/policy/reason.ts";
import { checkVote } from "../../approvals/quorum/may-vote.ts";
import { requiredStepUp } from "../../approvals/quorum/step-up.ts";
import { notPostedRefusal } from "../../changes/render/held-card.ts";
import { formatState, sentence } from "../../changes/render/request.ts";
import { taggedParts } from "../../changes/render/whole-plan.ts";
import type { RequestId } from "../../core/ids.ts";
import { code, type Message, message, person } from "../../core/messages/message.ts";
import type { Person } from "../../core/person.ts";
import type { StepUp } from "../../core/policy/policy.ts";
import type { CardOrigin, Origin, Reply, VoteForm, VoteInput } from "../../core/ports/surface.ts";
import { cacheIfLarge } from "../../core/records/large-request.ts";
import { hasCard, isToldByPager } from "../../core/records/paged.ts";
import type { Request, StepUpProof } from "../../core/records/request.ts";
import { isApprovalsChannel } from "../../core/records/rule-channel.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { joinedIfSecret } from "../../core/secrets/split-secret.ts";
import { appendAudit } from "../append-audit.ts";
import { plainEvent, requestEvent } from "../audit-events.ts";
import { checkProof } from "../check-proof.ts";
import { lookUpVoters } from "../decide/voters.ts";
import { checkFirstDelivery } from "../dedupe.ts";
import type { Deps, PendingStepUp } from "../deps.ts";
import type { DiagnoseAs } from "../lookups/finding-for-voter.ts";
import { formContext } from "../lookups/for-form.ts";
import { findRequestFor } from "../privacy/hidden-on-web.ts";
import { belongsTo, privateRefusal } from "../privacy/messages.ts";
import { directKey } from "../privacy/private-cards.ts";
import { Visibility } from "../privacy/visibility.ts";
import { type FormFacts, formBody } from "../render/vote-form.ts";
import { cardKey } from "../request/card-key.ts";
import { findOutsiders } from "../request/outside-copies.ts";
import { recheckIncidentPowers } from "../request/powers.ts";
import { transition } from "../request/transition.ts";
import { findCardHold } from "../undelivered/held-card.ts";
import { isOwnButton, isOwnCard, readCardValue } from "./own-buttons.ts";
import { checkKeyNotRemoved, lacksDemandedPasskey, withPageLink } from "./passkey-vote.ts";
import { voteDemands } from "./vote-demands.ts";
import { isVoteToken, type TokenSubject, voteToken } from "./vote-token.ts";

export async function openVote(
  deps: Deps,
  voter: Person,
  choice: "approve" | "deny",
  value: string,
  card: CardOrigin,
  diagnoseAs?: DiagnoseAs,
): Promise<VoteForm | Refusal> {
  const cardValue = readCardValue(value);
  const stored = cardValue === null ? null : await deps.store.requests.get(cardValue.id);
  const request = stored && (await recheckIncidentPowers(deps, stored));
  if (cardValue === null || request === null) return recordForgery(deps, voter, value, card.channelId);
  const refusal = await checkMayOpenVote(deps, { voter, request, choice, ...cardValue, card });
  if (refusal !== null) {
    await recordRefused(deps, request, voter, refusal, card.channelId);
    return refusal;
  }
  const [facts, isOutside] = await Promise.all([
    formFacts(deps, { request, voter, diagnoseAs }),
    isOutsideChannel(deps, request, { voter, card }),
  ]);
  const lacksDiff = request.diffInForm === true || isOutside;
  return {
    ...voteFields(deps, { request, choice, userId: voter.account.userId }),
    body: withCardLink(
      formBody(request, choice, { ...facts, lacksDiff }),
      lacksDiff || card.ts === request.card.ts ? null : deps.linkTo(request.card, request.id),
      request,
    ),
    ...(choice === "approve" && lacksDiff ? { votesOnLastPage: true } : {}),
  };
}

/** Such a voter can't open the card's thread. A copy of a private card has the files itself. */
async function isOutsideChannel(
  deps: Deps,
  request: Request,
  { voter, card }: Pick<OpenVoteInput, "voter" | "card">,
): Promise<boolean> {
  const { channelId } = request.card;
  if (card.channelId === channelId || !isApprovalsChannel(deps.channels, request, channelId)) return false;
  return (await findOutsiders(deps, channelId, [voter.account.userId])).length > 0;
}

export async function formFacts(deps: Deps, shown: Parameters<typeof formContext>[1]): Promise<FormFacts> {
  // First, so that the lookups do not lose their time to it.
  await cacheIfLarge(shown.request.plan, taggedParts);
  const context = await formContext(deps, shown);
  return { ...context, isMatched: matchedRiskFilter(deps.policy(), shown.request) };
}

export type VoteFields = Omit<VoteForm, "body" | "votesOnLastPage">;

/** Call it only for a person who is shown the form's body. */
export function voteFields({ clock }: Deps, subject: TokenSubject & Pick<VoteForm, "choice">): VoteFields {
  const { request, choice } = subject;
  const rule = choice === "deny" ? "required" : (request.requirement?.reasonToApprove.kind ?? "optional");
  return {
    request: request.id,
    version: request.version,
    choice,
    token: voteToken(subject, clock.now()),
    reason: rule === "optional" ? "optional" : "required",
    reasonHint: reasonHint(request, choice),
  };
}

/** Only the card has the diff as a file. A person with a copy of a private card may not be in its channel. */
function withCardLink(body: Message, url: string | null, { directTo }: Request): Message {
  if (url === null || directTo !== undefined) return body;
  const text = ["Any attached files are on ", { kind: "link", url, text: "its card" } as const];
  return { ...body, parts: [...body.parts, { kind: "small", text }] };
}

interface OpenVoteInput {
  readonly voter: Person;
  readonly request: Request;
  readonly choice: "approve" | "deny";
  readonly version: number;
  readonly token: string;
  readonly card: CardOrigin;
}

export async function checkMayOpenVote(deps: Deps, input: OpenVoteInput): Promise<Refusal | null> {
  const { voter, request, choice, version, card } = input;
  if (request.state === "planned" || (await isBeingPosted(deps, request, { voter, card })))
    return notPostedRefusal(request, await findCardHold(deps, request));
  if (request.state !== "pending" && request.state !== "approved") {
    return refuse(
      "request-over",
      `Votes on ${request.id} no longer count: it ${formatState(request)}.`,
      `See how it stands: \`/ops request ${request.id}\``,
    );
  }
  if (version !== request.version) {
    return refuse(
      "stale-card",
      `${request.id} changed: this card shows version ${version}, and it is now version ${request.version}.`,
      card.channelId === request.card.channelId
        ? "Vote on its new card, further down in this channel."
        : `See the new version, and vote on it: \`/ops request ${request.id}\``,
    );
  }
  const wrong = (await isOwnCard(deps, request, card)) ? null : await checkAwayFromCard(deps, input);
  if (wrong !== null) return wrong;
  if (request.isUnreadable === true && choice === "approve") return unreadableRequestRefusal(request);
  const { eligibilities } = await lookUpVoters(deps.people, request, voter.account.userId);
  return checkVote(request, { human: voter.human, choice }, { now: deps.clock.now(), eligibilities });
}

/** A forged message collects no votes, and nobody votes on a request that the others were not told of. */
async function checkAwayFromCard(deps: Deps, { voter, request, token, card }: OpenVoteInput): Promise<Refusal | null> {
  if (!(await isOwnButton(deps, request, { userId: voter.account.userId, token, card })))
    return forgedRefusal(request.id);
  const untold = await checkOthersTold(deps, request);
  if (untold !== null) return untold;
  if (request.incident === undefined) return null;
  // The button may be older than the incident's privacy, or than the person's removal from it.
  const [hidden] = await new Visibility(deps, { person: voter, channelId: "" }).hidden([request.id]);
  return hidden === undefined ? null : privateRefusal(belongsTo(...hidden));
}

/** This also holds while the card is deleted, or deleting it would hide a request from those who would deny it. */
async function checkOthersTold(deps: Deps, request: Request): Promise<Refusal | null> {
  if (hasCard(request)) return null;
  const hold = await findCardHold(deps, request);
  return isToldByPager(request) && hold === null ? null : notPostedRefusal(request, hold);
}

/** A copy or a moved card shows its buttons a moment before the store has recorded it. */
async function isBeingPosted(
  { store }: Deps,
  request: Request,
  { voter, card }: Pick<OpenVoteInput, "voter" | "card">,
): Promise<boolean> {
  if (request.state !== "pending") return false;
  if (card.channelId === request.card.channelId) return request.card.ts === null;
  const { userId } = voter.account;
  return (
    card.isPrivate !== true &&
    request.directTo?.includes(userId) === true &&
    (await store.outbox.sent(directKey(cardKey(request), userId))) === null
  );
}

/** The value names no stored request. It is still recorded, since somebody forged it. */
async function recordForgery(deps: Deps, voter: Person, value: string, channel: string): Promise<Refusal> {
  const refusal = forgedRefusal(value);
  const details = { refusal: refusal.code, says: refusal.message };
  const event = plainEvent("vote.refused", { actor: voter, channel, outcome: "refused", details });
  await deps.store.transact((tx) => appendAudit(tx, event, deps.channels.audit));
  return refusal;
}

function forgedRefusal(value: string): Refusal {
  return refuse(
    "forged-vote",
    `This message is not the bot's own card of a request (${value.slice(0, 40)}).`,
    "Find the real cards with `/ops approvals`. If somebody else posted this one, tell your security team.",
  );
}

function reasonHint(request: Request, choice: "approve" | "deny"): string {
  if (choice === "deny") return "Why not? The requester sees this.";
  const rule = request.requirement?.reasonToApprove;
  if (rule?.kind !== "pattern") return "Why is this change right?";
  return `For example: ${formatExamples(rule)}`;
}

/**
 * Every vote goes through here. `proof` comes from a sign-in for exactly this vote, which the caller verified and used up.
 * If a vote needs a proof and has none, it is not cast and the voter is offered the sign-in. The web page brings its
 * proof in the origin, and asks for a missing one itself.
 */
export async function vote(deps: Deps, voter: Person, input: VoteInput, proof?: StepUpProof): Promise<Reply> {
  const { choice, origin } = input;
  const request = await findRequestFor(deps, { person: voter, origin }, input.request);
  if (request === null)
    return { kind: "refusal", refusal: await recordForgery(deps, voter, input.request, origin.channelId) };
  const voted = await cast(deps, { voter, request, input, proof });
  if (isRefusal(voted)) {
    if (voted.code !== "proof-required") await recordRefused(deps, request, voter, voted, origin.channelId);
    const offersSignIn = voted.code === "step-up-required" && proof === undefined && origin.web === undefined;
    if (!offersSignIn) return { kind: "refusal", refusal: voted };
    return offerSignIn(deps, { voter, request, input, demands: await stepUpDemands(deps, request, voter) });
  }
  // Tell the voter if their denial does not end the request.
  const closesForm = choice === "approve" || voted.state === "denied";
  const shownOn = origin.web === undefined ? "card" : "page";
  return { kind: "message", message: voteRecordedMessage(voted, choice, shownOn), audience: "asker", closesForm };
}

async function stepUpDemands({ people, clock }: Deps, request: Request, voter: Person): Promise<StepUp | null> {
  const { eligibilities } = await lookUpVoters(people, request, voter.account.userId);
  return requiredStepUp(request, { human: voter.human, assurance: voter.assurance, at: clock.now() }, eligibilities);
}

async function offerSignIn(deps: Deps, pending: PendingStepUp): Promise<Reply> {
  const offered =
    deps.offerStepUp === undefined
      ? refuse(
          "step-up-required",
          "Nobody can approve this: each approval needs a fresh sign-in, and this bot has no sign-in set up.",
          "The admin of the bot must set up “identity” in the configuration, or change the rule.",
        )
      : await deps.offerStepUp(pending);
  if (isRefusal(offered)) return { kind: "refusal", refusal: offered };
  return { kind: "message", message: offered, audience: "asker" };
}

interface VoteAttempt extends Omit<PendingStepUp, "demands"> {
  readonly proof: StepUpProof | undefined;
}

async function cast(deps: Deps, { voter, request, input, proof }: VoteAttempt): Promise<Request | Refusal> {
  const subject = { request, choice: input.choice, userId: voter.account.userId };
  if (input.version !== request.version) {
    return refuse(
      "stale-card",
      `${request.id} changed: you saw version ${input.version}, and it is now version ${request.version}.`,
      "Read what changed on its new card, and vote there.",
    );
  }
  if (!isVoteToken(input.token, subject, deps.clock.now())) {
    return refuse(
      "forged-vote",
      `This form of ${request.id} expired, or was opened by somebody else.`,
      "Open it again with “Review and approve”.",
    );
  }
  await recheckIncidentPowers(deps, request);

  const { origin, choice } = input;
  const unproven = origin.web && checkProof(origin, { kind: "vote", choice }, await voteDemands(deps, request, voter));
  const stepUp = origin.web?.kind === "sign-in" ? origin.web.signIn : proof;
  const passkey = origin.web?.kind === "passkey" ? origin.web.passkey : undefined;
  const event = {
    kind: "vote",
    by: voter,
    choice: input.choice,
    reason: input.reason && joinedIfSecret(input.reason),
    request: request.id,
    version: input.version,
    digest: request.plan.digest,
    nonce: request.nonce,
    webProof: origin.web?.kind,
    passkey,
    lacksPasskey: await lacksDemandedPasskey(deps, request, voter),
    ...(stepUp === undefined ? {} : { stepUp }),
  } as const;

  // A vote without its proof is tried and rolled back, so that whatever else is wrong with it is told first.
  const voted = await transition(deps, request.id, event, {
    known: request,
    byUserId: voter.account.userId,
    deliveryKey: origin.deliveryKey,
    also: async (tx) =>
      unproven ?? (await checkKeyNotRemoved(tx, passkey)) ?? checkFirstDelivery(tx, origin.deliveryKey, deps.clock),
  });
  const lacksProof = isRefusal(voted) && (voted.code === "step-up-required" || voted.code === "passkey-required");
  return lacksProof ? (unproven ?? withPageLink(deps, request, voted)) : voted;
}

/** Where the voter can follow the request. */
type ShownOn = "card" | "page";

export function voteRecordedMessage(request: Request, choice: "approve" | "deny", shownOn: ShownOn = "card"): Message {
  const text = formatVoteOutcome(request, choice, shownOn);
  return message(`Your ${choice === "approve" ? "approval" : "denial"} of ${request.id} is recorded.`, [
    {
      kind: "text",
      icon: choice === "approve" ? "ok" : "stop",
      text: [`Your ${choice === "approve" ? "approval" : "denial"} of `, code(request.id), ` is recorded. ${text}`],
    },
  ]);
}

function formatVoteOutcome(request: Request, choice: "approve" | "deny", shownOn: ShownOn): string {
  if (request.state === "pending") return `Still needed: ${request.says}.`;
  if (request.state === "approved" && choice === "deny")
    return "The request goes on all the same: it has enough approvals.";
  if (request.state === "approved" && (request.plan.notBefore ?? 0) > (request.quorumAt ?? 0))
    return `It has all approvals and starts at its planned time. Its ${shownOn} shows the progress.`;
  if (request.state === "approved") return `It has all approvals. Its ${shownOn} shows the progress.`;
  return sentence(request.says);
}

export async function withdraw(
  deps: Deps,
  voter: Person,
  { id, deliveryKey }: { readonly id: RequestId; readonly deliveryKey: string },
): Promise<Request | Refusal> {
  const withdrawn = await transition(
    deps,
    id,
    { kind: "withdraw", by: voter },
    { byUserId: voter.account.userId, also: (tx) => checkFirstDelivery(tx, deliveryKey, deps.clock) },
  );
  if (!isRefusal(withdrawn)) return withdrawn;
  const details = { refusal: withdrawn.code, says: withdrawn.message };
  const event = plainEvent("vote.withdrawn", {
    actor: voter,
    outcome: "refused",
    details: { ...details, request: id },
  });
  await deps.store.transact((tx) => appendAudit(tx, event, deps.channels.audit));
  return withdrawn;
}

/** Refused clicks are recorded in the audit log too. */
async function recordRefused(
  deps: Deps,
  request: Request,
  voter: Person,
  refusal: Refusal,
  channel: string,
): Promise<void> {
  await deps.store.transact((tx) =>
    appendAudit(
      tx,
      requestEvent("vote.refused", request, {
        actor: voter,
        channel,
        outcome: "refused",
        details: { refusal: refusal.code, says: refusal.message },
      }),
      deps.channels.audit,
    ),
  );
}

export function withdrawnMessage(request: Request, origin: Origin): Message {
  const rest = request.state === "cancelled" ? "That cancelled it." : `Still needed: ${request.says}.`;
  return message(`You took back your vote on ${request.id}.`, [
    {
      kind: "text",
      icon: "undo",
      text: [person(origin.account.userId), `, you took back your vote on ${request.id}. ${rest}`],
    },
  ]);
}
