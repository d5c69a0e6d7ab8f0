// Chooses the few approvers who get a direct message at once: enough for the quorum, and some in reserve.
// Nobody feels responsible for a message to a whole group, and exactly a quorum is too few if one person is in a meeting.
import { hash } from "node:crypto";
import type { PersonRef } from "../../core/person.ts";
import type { Request } from "../../core/records/request.ts";
import { dayMs } from "../../core/time/duration.ts";
import { approvingVoters } from "../quorum/counting-votes.ts";
import { type Candidate, findEligibleApprovers } from "../quorum/eligible.ts";
import { canHelp, needGroups, openPart, solveNeed, type Voter } from "../quorum/quorum.ts";
import { approvingGroups, canonicalHumanId, potentialSlots, votingRights } from "../quorum/voting-rights.ts";
import type { OnCallByGroup } from "./approvers-to-notify.ts";

export interface CallFacts {
  readonly candidates: readonly Candidate[];
  readonly shifts: OnCallByGroup;
  /** User ids that are notified anyway, or were before. They count towards the quorum. */
  readonly notified: ReadonlySet<string>;
  /** User ids of those who work on the request's incident. */
  readonly involved: readonly string[];
  /** In a P0 or P1, and for a reminder: people who are not on call are called too, and twice as many as are needed. */
  readonly isUrgent: boolean;
  readonly now: number;
}

/** Pure. Returns only people whose approval would count now, so never the requester. */
export function approversToCall(request: Request, facts: CallFacts): readonly PersonRef[] {
  const { requirement } = request;
  if (requirement === null || requirement.ping === "none") return [];
  const { candidates, shifts, notified, isUrgent } = facts;
  const eligibleIds = new Set(findEligibleApprovers(request, candidates).eligible.map(({ userId }) => userId));
  const unscheduled = needGroups(requirement.need).filter((group) => !shifts.has(group));
  const mayBeCalled = (candidate: Candidate): boolean =>
    isUrgent ||
    notified.has(candidate.person.userId) ||
    approvingGroups(votingRights(request, candidate.person.human, candidate)).some((group) =>
      unscheduled.includes(group),
    );
  const away = new Set(candidates.flatMap(({ delegated = [] }) => delegated.map(({ by }) => by.userId)));
  const pool = sortByPriority(
    candidates.filter((candidate) => eligibleIds.has(candidate.person.userId) && mayBeCalled(candidate)),
    { ...facts, away },
  );

  const approvers = approvingVoters(
    request,
    new Map(candidates.map((candidate) => [candidate.person.human, candidate])),
  );
  const openNeed = openPart(requirement.need, approvers);
  const pickQuorum = (people: readonly Candidate[]): readonly Candidate[] => {
    const voters: Voter[] = [...approvers];
    const chosen: Candidate[] = [];
    for (const person of people) {
      const slots = potentialSlots({ ...request, requirement }, person.person.human, person);
      if (!canHelp(openNeed, voters, slots)) continue;
      chosen.push(person);
      voters.push({ human: canonicalHumanId(person.person.human, person.alsoKnownAs), ...slots });
      if (solveNeed(openNeed, voters).met) break;
    }
    return chosen;
  };
  const first = pickQuorum(pool);
  const isCovered = first.every(({ person }) => notified.has(person.userId));
  const reserve = pickQuorum(
    pool.filter((candidate) => !first.includes(candidate) && !away.has(candidate.person.userId)),
  );
  return [...first, ...(isUrgent ? reserve : reserve.slice(0, isCovered ? 0 : 1))].map(({ person }) => person);
}

/** People who have a delegate come last. Among equals the order changes daily, so that the same people are not always called. */
function sortByPriority(
  people: readonly Candidate[],
  { notified, shifts, involved, away, now }: CallFacts & { readonly away: ReadonlySet<string> },
): readonly Candidate[] {
  const onCall = new Set([...shifts.values()].flatMap((userIds) => [...(userIds ?? [])]));
  const rankOf = (userId: string): number => {
    if (away.has(userId)) return 4;
    return [notified.has(userId), onCall.has(userId), involved.includes(userId), true].indexOf(true);
  };
  const day = Math.floor(now / dayMs);
  return people
    .map((person) => ({
      person,
      rank: rankOf(person.person.userId),
      turn: hash("sha256", `${day} ${person.person.userId}`, "buffer").readUInt32BE(),
    }))
    .sort((a, b) => a.rank - b.rank || a.turn - b.turn)
    .map(({ person }) => person);
}
