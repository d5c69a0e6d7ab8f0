// Decides which votes on a request count now. Votes by its requester, beneficiary or authors never do.
import type { GroupName, HumanId } from "../../core/ids.ts";
import type { Requirement } from "../../core/policy/policy.ts";
import { activeVotes, type Request, type Vote } from "../../core/records/request.ts";
import type { Eligibility } from "../lifecycle/events.ts";
import { meetsAssurance, voteMeetsAssurance } from "./assurance.ts";
import { formatRemainingNeed } from "./format-need.ts";
import { isOpenAt } from "./hours.ts";
import { isOwn } from "./own-request.ts";
import { canFill, type Solved, solve, type Voter } from "./quorum.ts";
import { voteModesOf } from "./vote-conditions.ts";
import { approvingGroups, canonicalHumanId, rightsOn, slotsOn } from "./voting-rights.ts";

type Eligibilities = ReadonlyMap<HumanId, Eligibility>;
type RequestWithRequirement = Request & { readonly requirement: Requirement };

export function isVetoer(requirement: Requirement, groups: readonly GroupName[]): boolean {
  return requirement.vetoGroups.some((group) => groups.includes(group));
}

/**
 * Anybody who could ever approve may deny, and so may anybody with a veto. Denying needs no sign-in, hours or open
 * stage, and unverified or expired groups count for it.
 */
export function mayStop(requirement: Requirement, groups: readonly GroupName[]): boolean {
  return canFill(requirement.need, groups) || isVetoer(requirement, groups);
}

/** Votes that count now, one per human. */
export function countingVotes(request: Request, choice: Vote["choice"], eligibilities: Eligibilities): readonly Vote[] {
  const seen = new Set<HumanId>();
  return activeVotes(request).filter((vote) => {
    const ids = [vote.human, ...(eligibilities.get(vote.human)?.alsoKnownAs ?? [])];
    const isSeen = ids.some((id) => seen.has(id));
    const counts = vote.choice === choice && !isSeen && invalidVoteReason(request, vote, eligibilities) === null;
    if (counts) for (const id of ids) seen.add(id);
    return counts;
  });
}

/** Why a vote that was cast no longer counts, or null. */
export function invalidVoteReason(request: Request, vote: Vote, eligibilities: Eligibilities): string | null {
  const standing = eligibilities.get(vote.human);
  if (isOwn(request, vote.human, standing?.alsoKnownAs)) return "can't approve their own change";
  if (standing?.active !== true) return "is no longer an active member";
  const { requirement } = request;
  if (requirement === null) return null;
  const { all } = rightsOn(request, vote.human, standing);
  if (vote.choice === "deny") return mayStop(requirement, all) ? null : notInGroup;
  const ways = voteModesOf(requirement).filter(({ asked }) => canFill(asked.need, all));
  const whys = ways.map(({ asked }) => checkIsApproval({ ...request, requirement: asked }, vote, standing));
  return whys.includes(null) ? null : (whys[0] ?? notInGroup);
}

export const groupsExpired = "must sign in again, since their group membership expired";
const notInGroup = "is no longer in a group that can approve it";

/** For a requirement with the same conditions on all votes. */
function checkIsApproval(request: RequestWithRequirement, vote: Vote, standing: Eligibility): string | null {
  const { requirement } = request;
  const rights = rightsOn(request, vote.human, standing);
  if (!meetsAssurance(requirement, standing.assurance)) return "is no longer signed in";
  if (!canFill(requirement.need, approvingGroups(rights)))
    return (standing.lapsedGroups ?? standing.unconfirmedGroups) === undefined
      ? "is in a group that can approve it only by Slack's user groups"
      : groupsExpired;
  if (!isOpenAt(requirement.hours ?? [], vote.at)) return "voted outside the hours that the policy now sets";
  return voteMeetsAssurance(requirement, vote) ? null : "voted without the fresh sign-in that the policy now needs";
}

/** Returns the voters whose approvals count now, each with the groups for which it counts. */
export function approversOf(request: Request, eligibilities: Eligibilities): readonly Voter[] {
  const { requirement } = request;
  if (requirement === null) return [];
  return countingVotes(request, "approve", eligibilities).flatMap((vote) => {
    const { human } = vote;
    const standing = eligibilities.get(human);
    if (standing === undefined) return [];
    const ways = voteModesOf(requirement).filter(
      ({ asked }) => checkIsApproval({ ...request, requirement: asked }, vote, standing) === null,
    );
    return [{ human: canonicalHumanId(human, standing.alsoKnownAs), ...slotsOn(request, { human, standing, ways }) }];
  });
}

/** Are the approvals enough now? A request that needs none is met. */
export function quorumOf(request: Request, eligibilities: Eligibilities): Solved {
  if (request.requirement === null) return { met: true, missing: [] };
  return solve(request.requirement.need, approversOf(request, eligibilities));
}

/** "1 of platform, then 1 of security" */
export function stillNeeded(request: Request, eligibilities: Eligibilities): string {
  if (request.requirement === null) return "nothing more";
  return formatRemainingNeed(request.requirement.need, approversOf(request, eligibilities));
}

/** Enough denials, or one by somebody with a veto. */
export function isDenied(request: Request, eligibilities: Eligibilities): boolean {
  const { requirement } = request;
  if (requirement === null) return false;
  const denials = countingVotes(request, "deny", eligibilities);
  if (denials.length >= requirement.denyThreshold) return true;
  return denials.some((vote) => {
    const standing = eligibilities.get(vote.human);
    return standing !== undefined && isVetoer(requirement, rightsOn(request, vote.human, standing).all);
  });
}
