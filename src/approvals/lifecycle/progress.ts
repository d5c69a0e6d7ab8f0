// Lifecycle steps for a request that is replanned, expires or is superseded.

import { kindOfPlan } from "../../changes/kinds/index.ts";
import type { PersonRef } from "../../core/person.ts";
import { isBetweenWrites, withWrittenObjects } from "../../core/records/applied-progress.ts";
import { effectChanges } from "../../core/records/plan.ts";
import { activeVotes, type Request, type Vote, voidBreakGlassUse } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { requireEach } from "../policy/strictest.ts";
import { formatRemainingNeed } from "../quorum/format-need.ts";
import { auditEffect } from "./audit-events.ts";
import type { Applied, Effect, EventOfKind, LifecycleContext } from "./events.ts";
import { expireJob, recoverJob } from "./jobs.ts";
import { requestDetailsHint } from "./messages.ts";
import { expiresAt } from "./planned-start.ts";
import { tellRequester, withLapse } from "./start-delay.ts";

/** A changed plan voids every vote, needs at least the same approvals, and takes votes only once it is posted. */
export function onReplanned(
  request: Request,
  event: EventOfKind<"replanned">,
  { now }: LifecycleContext,
): Applied | Refusal {
  if (request.execution !== null)
    return refuse(
      "execution-started",
      `${request.id} is already running, so its plan is fixed.`,
      requestDetailsHint(request),
    );
  if (event.plan.digest === request.plan.digest)
    return refuse(
      "already-so",
      `${request.id} would still do the same, so its votes count.`,
      requestDetailsHint(request),
    );
  const [old, fresh] = [request.requirement, event.requirement];
  const requirement = old === null ? fresh : fresh === null ? old : requireEach(old, fresh);
  // The objects of a restored request may have been changed by its own lost execution.
  if (requirement === null || (request.restoredAt !== undefined && !event.narrowed))
    return cancelChangedPlan(request, event, now);
  const voided = activeVotes(request);
  const { asked: _, delay: __, ...kept } = request;
  const called = request.called?.people.map(({ userId }) => userId) ?? [];
  const { narrowed } = event;
  const next: Request = {
    ...voidBreakGlassUse(kept, now),
    // The escalation levels begin again, and the same people are called for the new card.
    ...(called.length === 0 ? {} : { asked: { rung: 0, userIds: called } }),
    plan: event.plan,
    requirement,
    nonce: event.nonce,
    policyDigest: event.policyDigest,
    ...(narrowed === undefined ? {} : { invocation: narrowed.invocation }),
    ...(event.plan.access === undefined ? {} : { beneficiary: event.plan.access.beneficiary }),
    rules: [...new Set([...request.rules, ...event.rules])],
    version: request.version + 1,
    state: "planned",
    votes: voidVotes(request, voided, now),
    postedAt: null,
    expiresAt: expiresAt({ plan: event.plan, requirement }, now),
    quorumAt: null,
    startBy: null,
    says: formatRemainingNeed(requirement.need, []),
  };
  const effects: Effect[] = [
    auditEffect("request.replanned", next, {
      ...(narrowed === undefined ? {} : { by: narrowed.by }),
      details: { before: request.plan.digest, lines: event.changed },
    }),
    ...voidedEffects(next, voided, "the plan changed"),
    notifyVoters(
      request,
      voided.map((vote) => vote.voter),
      event.changed,
    ),
    ...(narrowed === undefined
      ? tellRequester(request, { about: "plan", changed: event.changed })
      : [notifyNarrowed(request, event.plan.title, narrowed.by.name)]),
    expireJob(next, next.expiresAt),
    { kind: "free-locks" },
    { kind: "card" },
  ];
  return { request: next, effects };
}

export const undoOutdatedMessage = "the objects changed before it started";
export const changedBeforeStartMessage = `${undoOutdatedMessage}; ask again`;

function formatChanged(request: Request, { plan }: EventOfKind<"replanned">): string {
  const was = effectChanges(request.plan.changes)[0]?.plugin;
  const is = effectChanges(plan.changes)[0]?.plugin;
  const isSamePlugin = was?.sha256 === is?.sha256 && was?.settings === is?.settings;
  return isSamePlugin ? changedBeforeStartMessage : "its plugin changed before it started; ask again";
}

/** A request without approvals has nobody to review the change, so the requester must ask again. */
function cancelChangedPlan(request: Request, event: EventOfKind<"replanned">, now: number): Applied {
  // The card of its change says what becomes of an automatic undo.
  const isUndo = request.undoes !== undefined;
  const message = isUndo ? undoOutdatedMessage : formatChanged(request, event);
  const next: Request = { ...request, state: "cancelled", endedAt: now, startBy: null, says: message };
  const details = { before: request.plan.digest, after: event.plan.digest, lines: event.changed };
  const effects: Effect[] = [
    auditEffect("request.replanned", next, { details }),
    auditEffect("request.cancelled", next, { details: { reason: message } }),
    ...tellRequester(request, { about: "plan", changed: event.changed }),
    { kind: "free-locks" },
    { kind: "card" },
  ];
  return { request: next, effects };
}

/** Idempotent: a tick before anything is due is refused as `already-so`. */
export function onTick(request: Request, context: LifecycleContext): Applied | Refusal {
  const { now } = context;
  const { state, execution } = request;
  if ((state === "planned" || state === "pending") && now >= request.expiresAt)
    return expire(request, now, "it was not approved in time");
  if (state === "approved" && request.startBy !== null && now >= request.startBy) {
    const missed = onStartDeadlineMissed(withLapse(request, context), now);
    return { ...missed, effects: [...missed.effects, ...tellRequester(request, { about: "delay" })] };
  }
  if (execution !== null && now >= execution.leaseUntil)
    return { request, effects: [recoverJob(request, execution.fence, now)] };
  return refuse("already-so", `Nothing is due for ${request.id}.`, requestDetailsHint(request));
}

/** Approvals are short-lived. If the request does not start in time, it needs them again, until it expires. */
function onStartDeadlineMissed(request: Request, now: number): Applied {
  const { requirement } = request;
  if (requirement === null || now >= request.expiresAt) return expire(request, now, "it did not start in time");
  const voided = activeVotes(request);
  const message = formatRemainingNeed(requirement.need, []);
  const votes = voidVotes(request, voided, now);
  const reopened = voidBreakGlassUse(request, now);
  const next: Request = { ...reopened, state: "pending", votes, quorumAt: null, startBy: null, says: message };
  const why = "it did not start in time";
  const notification: Effect = {
    kind: "tell",
    recipients: voided.map((vote) => vote.voter),
    message: `${request.id} did not start in time; it needs your approval again.`,
  };
  return {
    request: next,
    effects: [
      ...voidedEffects(next, voided, why),
      notification,
      expireJob(next, next.expiresAt),
      { kind: "free-locks" },
      { kind: "card" },
    ],
  };
}

export function onGroupsLost(
  request: Request,
  { message }: EventOfKind<"groups-lost">,
  { now }: LifecycleContext,
): Applied | Refusal {
  if (request.state === "planned" || request.state === "pending") return expire(request, now, message);
  return refuse("already-so", `${request.id} is not waiting for approvals.`, requestDetailsHint(request));
}

function expire(request: Request, now: number, why: string): Applied {
  const next: Request = { ...request, state: "expired", endedAt: now, startBy: null, says: why };
  return {
    request: next,
    effects: [
      auditEffect("request.expired", next, { details: { waited: request.says, why } }),
      { kind: "free-locks" },
      { kind: "card" },
    ],
  };
}

const interruptingVerbs = new Set(["rollback", "helm rollback", "pause", "abort", "undo", "cancel"]);

export function supersede(
  request: Request,
  event: EventOfKind<"supersede">,
  { now }: LifecycleContext,
): Applied | Refusal {
  const isWaiting = request.state === "verifying" || isBetweenWrites(request);
  if (!isWaiting || !interruptingVerbs.has(event.verb) || !kindOfPlan(request.plan).canBeSuperseded)
    return refuse(
      "target-locked",
      `${request.id} is still changing the same object: ${request.plan.title}.`,
      `Wait until it is done, or stop it: \`/ops cancel ${request.id}\``,
    );
  const next: Request = {
    ...request,
    state: "superseded",
    endedAt: now,
    says: withWrittenObjects(request, `superseded by ${event.request} (${event.verb})`),
    endFacts: { watchEndedBy: "later-request", namesState: true },
  };
  const details = { state: "superseded", by: event.request, verb: event.verb };
  return {
    request: next,
    effects: [auditEffect("execution.ended", next, { details }), { kind: "free-locks" }, { kind: "card" }],
  };
}

export function voidVotes(request: Request, voided: readonly Vote[], now: number): readonly Vote[] {
  return request.votes.map((vote) => (voided.includes(vote) ? { ...vote, voidedAt: now } : vote));
}

export function voidedEffects(request: Request, voided: readonly Vote[], why: string): readonly Effect[] {
  if (voided.length === 0) return [];
  return [auditEffect("vote.voided", request, { details: { votes: voided.map((vote) => vote.voter.userId), why } })];
}

/** Notifies the requester and the beneficiary, in addition to the voters. */
function notifyNarrowed(request: Request, title: string, by: string): Effect {
  const { requester, beneficiary } = request;
  const isOther = beneficiary !== undefined && beneficiary.human !== requester.human;
  const recipients = isOther ? [requester, beneficiary] : [requester];
  return {
    kind: "tell",
    recipients,
    message: `${by} shortened ${request.id}: ${title}. It needs its approvals again.`,
  };
}

function notifyVoters(request: Request, recipients: readonly PersonRef[], changed: readonly string[]): Effect {
  const message = `The plan of ${request.id} changed, so your vote no longer counts. Please vote again on its new card.`;
  return { kind: "tell", recipients, message, changed };
}
