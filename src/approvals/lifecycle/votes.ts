// Lifecycle steps that cast, withdraw and recount the votes on a request.

import type { JsonObject } from "../../core/json/json.ts";
import { answerAgeField, isHuman, toPersonRef } from "../../core/person.ts";
import { activeVotes, type Request, type Vote } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { checkReason } from "../policy/reason.ts";
import { approvingVoters, solveQuorum } from "../quorum/counting-votes.ts";
import { checkVote } from "../quorum/may-vote.ts";
import { countOpenStages } from "../quorum/quorum.ts";
import { checkApprovalProof } from "../quorum/step-up.ts";
import { auditEffect, webDetails } from "./audit-events.ts";
import { nextStageJob } from "./escalation.ts";
import type { Applied, Effect, EventOfKind, LifecycleContext, VoteCast } from "./events.ts";
import { requestAgainHint, requestDetailsHint } from "./messages.ts";
import { checkSignedVote } from "./signed-vote.ts";
import { tallyVotes } from "./tally.ts";

/** A later vote of the same human takes the earlier one's place; the same vote again is refused. */
export function vote(request: Request, cast: VoteCast, context: LifecycleContext): Applied | Refusal {
  const refusal =
    checkVotable(request, context.now) ??
    checkVoteBinding(request, cast) ??
    checkSignedVote(request, cast) ??
    checkVoter(request, cast, context);
  if (refusal !== null) return refusal;
  const { by } = cast;
  const added = buildVote(request, cast, context);
  const earlier = activeVotes(request).filter((prior) => isHuman(by, prior.human));
  const votes = [
    ...request.votes.map((prior) => (earlier.includes(prior) ? markWithdrawn(prior, context) : prior)),
    added,
  ];
  const effects: Effect[] = earlier.map((prior) =>
    auditEffect("vote.withdrawn", request, { by, details: { choice: prior.choice } }),
  );
  effects.push(auditEffect("vote.cast", request, { by, details: { ...castDetails(added), ...webDetails(cast) } }));
  const stepped = tallyVotes({ ...request, votes }, effects, context);
  const isNextStage = openStageCount(stepped.request, context) > openStageCount(request, context);
  if (!isNextStage || stepped.request.state !== "pending") return stepped;
  return { ...stepped, effects: [...stepped.effects, nextStageJob(stepped.request, context.now)] };
}

function buildVote(
  request: Request,
  { by, choice, reason, stepUp, passkey }: VoteCast,
  { now, eligibilities }: LifecycleContext,
): Vote {
  return {
    human: by.human,
    voter: toPersonRef(by),
    ...answerAgeField(by),
    choice,
    reason: (reason ?? "").trim() === "" ? null : reason,
    at: now,
    version: request.version,
    digest: request.plan.digest,
    withdrawnAt: null,
    voidedAt: null,
    assurance: eligibilities.get(by.human)?.assurance ?? "none",
    ...(stepUp === undefined ? {} : { stepUp }),
    ...(passkey && { passkey }),
  };
}

function castDetails({ choice, reason, assurance = "none", stepUp, passkey }: Vote): JsonObject {
  const stepUpDetails =
    stepUp === undefined ? {} : { stepUp: { at: stepUp.at, acr: stepUp.acr, amr: [...stepUp.amr] } };
  return { choice, reason, assurance, ...stepUpDetails, ...(passkey && { passkey }) };
}

function openStageCount(request: Request, { eligibilities }: LifecycleContext): number {
  if (request.requirement === null) return 0;
  return countOpenStages(request.requirement.need, approvingVoters(request, eligibilities));
}

/** A vote can be withdrawn until execution starts. */
export function withdraw(
  request: Request,
  { by }: EventOfKind<"withdraw">,
  context: LifecycleContext,
): Applied | Refusal {
  const refusal = checkVotable(request, context.now);
  if (refusal !== null) return refusal;
  const ownVote = activeVotes(request).find((prior) => isHuman(by, prior.human));
  if (ownVote === undefined)
    return refuse(
      "no-vote",
      `You have not voted on version ${request.version} of ${request.id}.`,
      requestDetailsHint(request),
    );
  const votes = request.votes.map((prior) => (prior === ownVote ? markWithdrawn(prior, context) : prior));
  const withdrawal = auditEffect("vote.withdrawn", request, { by, details: { choice: ownVote.choice } });
  return tallyVotes({ ...request, votes }, [withdrawal], context);
}

/** Approves a waiting request whose votes are enough now. */
export function recount(request: Request, context: LifecycleContext): Applied | Refusal {
  if (request.state !== "pending" || !solveQuorum(request, context.eligibilities).met)
    return refuse("already-so", `${request.id} is ${request.state}: ${request.says}.`, requestDetailsHint(request));
  return checkVotable(request, context.now) ?? tallyVotes(request, [], context);
}

function checkVotable(request: Request, now: number): Refusal | null {
  switch (request.state) {
    case "planned":
      return refuse(
        "request-not-posted",
        `The card of ${request.id} is still being posted.`,
        "Vote there in a moment.",
      );
    case "pending":
    case "approved": {
      const end = request.state === "pending" ? request.expiresAt : (request.startBy ?? request.expiresAt);
      return now < end ? null : refuse("expired", `${request.id} has expired.`, requestAgainHint(request));
    }
    default:
      return refuse(
        "execution-started",
        `${request.id} is already running, so votes no longer count.`,
        requestDetailsHint(request),
      );
  }
}

/** Checks that the vote matches the request's id, version, digest and nonce. */
function checkVoteBinding(request: Request, cast: VoteCast): Refusal | null {
  if (cast.request !== request.id || (cast.version === request.version && cast.nonce !== request.nonce))
    return refuse(
      "forged-vote",
      `This vote was not sent from the form of ${request.id}.`,
      "Open the form with “Review and approve” on its card.",
    );
  if (cast.version === request.version && cast.digest === request.plan.digest) return null;
  return refuse(
    "stale-card",
    `${request.id} changed: you saw version ${cast.version}, and it is now version ${request.version}.`,
    "Read what changed on its new card, and vote there.",
  );
}

function checkVoter(request: Request, cast: VoteCast, context: LifecycleContext): Refusal | null {
  const { by, choice } = cast;
  const refusal = checkVote(request, { human: by.human, choice }, context);
  if (refusal !== null) return refusal;
  if (activeVotes(request).some((prior) => isHuman(by, prior.human) && prior.choice === choice))
    return refuse(
      "already-voted",
      `You have already ${choice === "approve" ? "approved" : "denied"} ${request.id}.`,
      "To change your vote, press “Take my vote back” on its card.",
    );
  if (choice === "deny") return checkReason({ kind: "required" }, cast.reason, "deny");
  return (
    checkReason(request.requirement?.reasonToApprove ?? { kind: "optional" }, cast.reason, "approve") ??
    checkApprovalProof(
      request,
      { ...buildVote(request, cast, context), lacksPasskey: cast.lacksPasskey },
      context.eligibilities,
    )
  );
}

function markWithdrawn(prior: Vote, { now }: LifecycleContext): Vote {
  return { ...prior, withdrawnAt: now };
}
