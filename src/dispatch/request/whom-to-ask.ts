// Looks up whom an escalation level of a request mentions.

import { approversToNotify, type OnCallByGroup } from "../../approvals/lifecycle/approvers-to-notify.ts";
import type { EscalationLevel } from "../../approvals/lifecycle/events.ts";
import { type Candidate, findEligibleApprovers } from "../../approvals/quorum/eligible.ts";
import { isOwnRequest } from "../../approvals/quorum/own-request.ts";
import type { GroupName } from "../../core/ids.ts";
import type { PersonRef } from "../../core/person.ts";
import { activeVotes, type Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import { isDeactivated } from "../deactivated.ts";
import type { Deps } from "../deps.ts";
import { onCallByGroup } from "./card-status.ts";

export async function findPeopleToAsk(
  deps: Deps,
  request: Request,
  { ring, candidates }: { ring: EscalationLevel | "turn"; candidates: readonly Candidate[] },
): Promise<ReturnType<typeof approversToNotify>> {
  const requirement = request.requirement ?? { ping: "none" };
  const { eligible, lapsed } = findEligibleApprovers(request, candidates);
  const byHuman = Map.groupBy(candidates, ({ person }) => person.human);
  const able = [...eligible, ...lapsed].map((person) => ({ person, groups: groupsOf(byHuman.get(person.human)) }));
  const shifts = await onCallByGroup(deps, request);
  const skipsOnCall = requirement.ping !== "none" && (await hasDeactivatedShift(deps, shifts));
  return approversToNotify(ring, {
    requirement: skipsOnCall ? { ping: "all" } : requirement,
    able,
    rung: request.asked?.rung ?? 0,
    shifts,
    escalation: ring === 3 ? await escalationContacts(deps, request) : [],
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

function groupsOf(accounts: readonly Candidate[] = []): readonly GroupName[] {
  return accounts.flatMap(({ groups, lapsedGroups = [] }) => [...groups, ...lapsedGroups]);
}

/** These people may be unable to approve, but can find somebody. A group that can't be looked up is left out. */
async function escalationContacts(deps: Deps, request: Request): Promise<readonly PersonRef[]> {
  const groups = request.requirement?.escalateTo ?? [];
  const members = await Promise.all(groups.map((group) => deps.people.members(group)));
  const voted = new Set(activeVotes(request).map((vote) => vote.human));
  return members
    .flatMap((found) => (isRefusal(found) ? [] : found.map(({ isLapsed: _, ...person }) => person)))
    .filter(({ human }) => !isOwnRequest(request, human) && !voted.has(human));
}
