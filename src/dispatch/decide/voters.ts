// Looks up the current eligibility of a request's voters.

import type { Eligibility as RequestStatus } from "../../approvals/lifecycle/events.ts";
import { eligibilityOf } from "../../approvals/quorum/voting-rights.ts";
import type { HumanId } from "../../core/ids.ts";
import { isHuman, type Person } from "../../core/person.ts";
import type { People } from "../../core/ports/people.ts";
import { activeVotes, type Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";

export interface VoterLookup {
  readonly eligibilities: ReadonlyMap<HumanId, RequestStatus>;
  /** Everybody who was looked up, found or not. */
  readonly userIds: ReadonlySet<string>;
  /** Set if somebody's identity could not be looked up. Anything that depends on them must wait. */
  readonly unknown: Refusal | null;
}

/** Looks up everybody with an active vote, and `alsoUserId`. Former members are left out, so they do not count. */
export async function lookUpVoters(people: People, request: Request, alsoUserId?: string): Promise<VoterLookup> {
  const userIds = new Set(voterUserIds(request));
  if (alsoUserId !== undefined) userIds.add(alsoUserId);
  const eligibilities = new Map<HumanId, RequestStatus>();
  let unknown: Refusal | null = null;
  for (const userId of userIds) {
    const person = await people.person(userId);
    if (!isRefusal(person))
      for (const id of collectHumanIds(request, person)) eligibilities.set(id, eligibilityOf(person));
    else if (person.code === "identity-unknown") unknown = person;
  }
  return { eligibilities, userIds, unknown };
}

/** Linking an account after voting changes a person's id. The vote stays theirs and counts once. */
function collectHumanIds(request: Request, person: Person): ReadonlySet<HumanId> {
  const votes = activeVotes(request).filter(
    ({ voter, human }) => voter.userId === person.account.userId && isHuman(person, human),
  );
  return new Set([person.human, ...votes.map(({ human }) => human)]);
}

export function voterUserIds(request: Request): readonly string[] {
  return activeVotes(request).map((vote) => vote.voter.userId);
}
