// Looks up everybody who could approve a request, and what approvals it still lacks.

import { unreadableRequestRefusal } from "../../approvals/lifecycle/unreadable.ts";
import { type Candidate, findEligibleApprovers } from "../../approvals/quorum/eligible.ts";
import { isOwnRequest } from "../../approvals/quorum/own-request.ts";
import { canHelp, needGroups, openPart, type Voter } from "../../approvals/quorum/quorum.ts";
import { eligibilityOf, potentialSlots } from "../../approvals/quorum/voting-rights.ts";
import type { GroupName, HumanId } from "../../core/ids.ts";
import { type Person, toPersonRef } from "../../core/person.ts";
import type { Requirement } from "../../core/policy/policy.ts";
import type { Member, People } from "../../core/ports/people.ts";
import type { ApprovalStatus, InvolvedPeople } from "../../core/ports/requests.ts";
import type { AccessConfig } from "../../core/records/access.ts";
import { activeVotes, type Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { markMissingPasskeys } from "./passkey-owners.ts";

/** Everybody in the groups that a requirement names. */
export async function candidatesFor(people: People, requirement: Requirement): Promise<readonly Candidate[] | Refusal> {
  const names = [...new Set([...needGroups(requirement.need), ...requirement.vetoGroups])];
  const found = new Map<HumanId, GroupMember>();
  for (const name of names) {
    const members = await people.members(name);
    if (isRefusal(members)) return members;
    for (const member of members) {
      const known = found.get(member.human) ?? toGroupMember(member);
      if (member.isLapsed === true) known.lapsedGroups = [...(known.lapsedGroups ?? []), name];
      else known.groups.push(name);
      found.set(member.human, known);
    }
  }
  const { assurance = "none", stepUp } = requirement;
  if (assurance === "none" && stepUp === undefined) return [...found.values()];
  return Promise.all([...found.values()].map((item) => withAssurance(people, item)));
}

interface GroupMember extends Candidate {
  readonly groups: GroupName[];
  lapsedGroups?: GroupName[];
}

/** It has no assurance, so that nobody is looked up for a requirement that asks for none. */
function toGroupMember({ human, userId, name, alsoKnownAs }: Member): GroupMember {
  const person = { human, userId, name };
  const member: GroupMember = { person, groups: [], active: true, weakGroups: [], assurance: "none", heardAt: null };
  return alsoKnownAs === undefined ? member : { ...member, alsoKnownAs };
}

/** A person who can't be looked up has no assurance, and so is not shown as a possible approver. */
async function withAssurance(people: People, member: Candidate): Promise<Candidate> {
  const person = await people.person(member.person.userId);
  if (isRefusal(person)) return { ...member, weakGroups: member.groups };
  return { person: member.person, ...eligibilityOf(person) };
}

/**
 * Lists the members of the required groups, those who have voted, and `also`. Where anybody may vote, voters are in no
 * group that the requirement names.
 */
export async function listCandidates(
  people: People,
  request: Request,
  requirement: Requirement,
  also: Person | null = null,
): Promise<readonly Candidate[] | Refusal> {
  const candidates = await candidatesFor(people, requirement);
  if (isRefusal(candidates)) return candidates;
  const known = new Map(candidates.map((candidate) => [candidate.person.human, candidate]));
  const names = [...new Set([...needGroups(requirement.need), ...requirement.vetoGroups])];
  for (const person of (await people.findDelegates?.(names)) ?? [])
    known.set(person.human, { person: toPersonRef(person), ...eligibilityOf(person) });
  const voters = await Promise.all(activeVotes(request).map((vote) => people.person(vote.voter.userId)));
  for (const person of [...voters, also])
    if (person !== null && !isRefusal(person) && !known.has(person.human))
      known.set(person.human, { person: toPersonRef(person), ...eligibilityOf(person) });
  return markMissingPasskeys(people, requirement, [...known.values()]);
}

/** Adds these people. Where anybody may approve, they can be in no group that the requirement names. */
export async function withCandidates(
  people: People,
  candidates: readonly Candidate[],
  userIds: readonly string[],
): Promise<readonly Candidate[]> {
  const known = new Set(candidates.map(({ person }) => person.userId));
  const others = await Promise.all(userIds.filter((userId) => !known.has(userId)).map((id) => people.person(id)));
  return [
    ...candidates,
    ...others.flatMap((user) => (isRefusal(user) ? [] : { person: toPersonRef(user), ...eligibilityOf(user) })),
  ];
}

/** Lists everybody who could ever vote, including those who only have to sign in again. */
export async function votersFor(people: People, requirement: Requirement): Promise<readonly Voter[] | Refusal> {
  const candidates = await candidatesFor(people, requirement);
  if (isRefusal(candidates)) return candidates;
  return candidates.map(({ person, groups, lapsedGroups = [] }) => ({
    human: person.human,
    groups: [...groups, ...lapsedGroups],
  }));
}

/** Returns the missing approvals and who could give them, including `also`. Names nobody while the directory is down. */
export async function findMissingApprovals(
  people: People,
  request: Request,
  also: Person | null = null,
): Promise<Pick<ApprovalStatus, "missing" | "eligible">> {
  if (request.requirement === null || (request.state !== "pending" && request.state !== "planned"))
    return { missing: "", eligible: [] };
  if (request.isUnreadable === true) return { missing: unreadableRequestRefusal(request).message, eligible: [] };
  const candidates = await listCandidates(people, request, request.requirement, also);
  if (isRefusal(candidates)) return { missing: request.says, eligible: [] };
  const waiting = findEligibleApprovers(request, candidates);
  return { missing: waiting.message, eligible: waiting.eligible.map(({ userId, name }) => ({ userId, name })) };
}

/**
 * Before a request exists, lists the members of the required groups whose vote would count. The requester and the
 * beneficiary are excluded.
 */
export async function possibleApprovers(
  people: People,
  requirement: Requirement,
  { asker, gains, isGrant }: InvolvedPeople,
  clusterUsers: AccessConfig["clusterUsers"] = {},
): Promise<ApprovalStatus["eligible"]> {
  const candidates = await candidatesFor(people, requirement);
  if (isRefusal(candidates)) return [];
  const open = openPart(requirement.need, []);
  const grantee = gains === null ? null : await people.person(gains);
  if (isRefusal(grantee)) return [];
  const beneficiary = grantee === null ? {} : { beneficiary: toPersonRef(grantee) };
  const request = { requirement, requester: toPersonRef(asker), authors: [], ...beneficiary };
  const user = isGrant ? clusterUsers[gains ?? asker.account.userId] : undefined;
  const eligible = (await markMissingPasskeys(people, requirement, candidates)).filter(
    (candidate) =>
      candidate.active &&
      (user === undefined || clusterUsers[candidate.person.userId] !== user) &&
      !isOwnRequest(request, candidate.person.human, candidate.alsoKnownAs) &&
      canHelp(open, [], potentialSlots(request, candidate.person.human, candidate)),
  );
  return eligible.map(({ person: { userId, name } }) => ({ userId, name })).sort((a, b) => (a.name < b.name ? -1 : 1));
}
