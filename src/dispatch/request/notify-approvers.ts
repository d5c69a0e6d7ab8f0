// The job that notifies a request's approvers at each escalation level, looking up who can approve at that time.

import { approversToNotify, type OnCallByGroup } from "../../approvals/lifecycle/approvers-to-notify.ts";
import { parseEscalationJob } from "../../approvals/lifecycle/escalation.ts";
import type { EscalationLevel } from "../../approvals/lifecycle/events.ts";
import { type Candidate, waitingFor } from "../../approvals/quorum/eligible.ts";
import { isOwn } from "../../approvals/quorum/own-request.ts";
import type { GroupName } from "../../core/ids.ts";
import type { PersonRef } from "../../core/person.ts";
import type { Job } from "../../core/ports/store.ts";
import { activeVotes, hasExpired, type Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import { isDeactivated } from "../deactivated.ts";
import { candidatesOf } from "../decide/eligibility.ts";
import type { Deps } from "../deps.ts";
import { privateIncidentOf } from "../privacy/of-request.ts";
import { onCallByGroup } from "./card-status.ts";
import { gatherMs, markNotified } from "./digest.ts";
import { remindDirectly, sendDirectCards } from "./direct-cards.ts";
import { transition } from "./transition.ts";

/** Retry delay while the directory is down, so that nobody is asked wrongly or forgotten. */
const retryDelayMs = 30_000;

export async function notifyDueApprovers(deps: Deps, job: Job): Promise<undefined | { readonly againAt: number }> {
  const due = parseEscalationJob(job.id);
  const request = await deps.store.requests.get(job.request);
  if (due === null || request === null || request.requirement === null) return undefined;
  if (hasExpired(request, deps.clock.now())) return undefined;
  const isPrivate = (await privateIncidentOf(deps.store, request)) !== null;
  // It can be vetoed until it starts.
  if (isPrivate && request.state === "approved" && !(await sendDirectCards(deps, request, [])))
    return { againAt: deps.clock.now() + retryDelayMs };
  if (request.state !== "pending" || request.version !== due.version) return undefined;
  const candidates = await candidatesOf(deps.people, request, request.requirement);
  if (isRefusal(candidates)) return { againAt: deps.clock.now() + retryDelayMs };

  if (isPrivate) {
    const { eligible, lapsed } = waitingFor(request, candidates);
    if (!(await sendDirectCards(deps, request, [...eligible, ...lapsed])))
      return { againAt: deps.clock.now() + retryDelayMs };
  }
  const { people, why } = await toAsk(deps, request, { ring: due.ring, candidates });
  const { mentioned, named } = await splitByRecentPing(deps, people);
  const event = { kind: "ring", version: due.version, ring: due.ring, mentioned, named, why } as const;
  await transition(deps, request.id, event, {
    also: async (tx, next) => {
      if (isPrivate && (due.ring === 2 || due.ring === 3) && next.asked?.rung === due.ring)
        await remindDirectly(tx, next, people);
      await markNotified(tx, mentioned, deps.clock.now());
      return null;
    },
  });
  return undefined;
}

async function toAsk(
  deps: Deps,
  request: Request,
  { ring, candidates }: { ring: EscalationLevel | "turn"; candidates: readonly Candidate[] },
): Promise<ReturnType<typeof approversToNotify>> {
  const requirement = request.requirement ?? { ping: "none" };
  const { eligible, lapsed } = waitingFor(request, candidates);
  const able = [...eligible, ...lapsed].map((person) => ({ person, groups: groupsIn(candidates, person) }));
  const shifts = await onCallByGroup(deps, request);
  const skipsOnCall = requirement.ping !== "none" && (await hasDeactivatedShift(deps, shifts));
  return approversToNotify(ring, {
    requirement: skipsOnCall ? { ping: "all" } : requirement,
    able,
    rung: request.asked?.rung ?? 0,
    shifts,
    escalation: ring === 3 ? await escalation(deps, request) : [],
    before: new Set(request.asked?.userIds),
  });
}

/** Whether everybody on call for one of the groups is deactivated. */
async function hasDeactivatedShift({ people }: Deps, shifts: OnCallByGroup): Promise<boolean> {
  for (const userIds of shifts.values()) {
    const deactivated = await Promise.all([...(userIds ?? [])].map((userId) => isDeactivated(people, userId)));
    if (deactivated.length > 0 && deactivated.every(Boolean)) return true;
  }
  return false;
}

function groupsIn(candidates: readonly Candidate[], person: PersonRef): readonly GroupName[] {
  return candidates
    .filter((one) => one.person.human === person.human)
    .flatMap(({ groups, lapsedGroups = [] }) => [...groups, ...lapsedGroups]);
}

/** These people may be unable to approve, but can find somebody. A group that can't be looked up is left out. */
async function escalation(deps: Deps, request: Request): Promise<readonly PersonRef[]> {
  const groups = request.requirement?.escalateTo ?? [];
  const members = await Promise.all(groups.map((group) => deps.people.members(group)));
  const voted = new Set(activeVotes(request).map((vote) => vote.human));
  return members
    .flatMap((found) => (isRefusal(found) ? [] : found.map(({ isLapsed: _, ...person }) => person)))
    .filter(({ human }) => !isOwn(request, human) && !voted.has(human));
}

/** People who were notified a moment ago are named without a mention. Their digest lists the request. */
async function splitByRecentPing(
  deps: Deps,
  people: readonly PersonRef[],
): Promise<{ readonly mentioned: readonly PersonRef[]; readonly named: readonly PersonRef[] }> {
  const now = deps.clock.now();
  const rang = await Promise.all(
    people.map(async ({ userId }) => {
      const known = await deps.store.digests.get(userId);
      return known !== null && now >= known.pingedAt && now - known.pingedAt < gatherMs;
    }),
  );
  return {
    mentioned: people.filter((_, index) => rang[index] !== true),
    named: people.filter((_, index) => rang[index] === true),
  };
}
