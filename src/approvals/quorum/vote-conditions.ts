// Tracks the conditions on each vote (assurance, fresh sign-in, passkey, hours) when rules demand different ones.
// Only people whose vote a rule needs must meet that rule's conditions.

import { asGroupName, type GroupName } from "../../core/ids.ts";
import { canonicalJson } from "../../core/json/digest.ts";
import type { Json } from "../../core/json/json.ts";
import { distinctBy } from "../../core/lists.ts";
import { mapVotes } from "../../core/policy/approvers.ts";
import type { Need, Requirement, VoteConditions } from "../../core/policy/policy.ts";

type Votes = Extract<Need, { kind: "votes" }>;

export function votesIn(need: Need): readonly Votes[] {
  return need.kind === "votes" ? [need] : need.of.flatMap(votesIn);
}

export function voteConditionsOf(conditions: VoteConditions): VoteConditions {
  const { assurance, stepUp, passkey, passkeyMeetsStepUp, hours } = conditions;
  return {
    ...(assurance === undefined ? {} : { assurance }),
    ...(stepUp === undefined ? {} : { stepUp }),
    ...(passkey && { passkey }),
    ...(passkeyMeetsStepUp && { passkeyMeetsStepUp }),
    ...(hours === undefined ? {} : { hours }),
  };
}

export function hasSameConditions(a: VoteConditions, b: VoteConditions): boolean {
  return voteConditionsKey(a) === voteConditionsKey(b);
}

/** Cached, because conditions are compared often and never change. */
const keys = new WeakMap<VoteConditions, string>();

/** A key that is equal for equal conditions. */
export function voteConditionsKey(cast: VoteConditions): string {
  const key = keys.get(cast) ?? canonicalJson(voteConditionsOf(cast) as unknown as Json);
  keys.set(cast, key);
  return key;
}

/** Returns the need with explicit conditions on each of its votes. */
export function withVoteConditions(
  { need, ...asked }: Requirement,
  change = (cast: VoteConditions): VoteConditions => cast,
): Need {
  return mapVotes(need, (votes) => ({ ...votes, cast: change(votes.cast ?? voteConditionsOf(asked)) }));
}

/** One set of conditions under which votes of a requirement must be cast. */
export interface VoteMode {
  /** The requirement, reduced to the votes with these conditions. */
  readonly asked: Requirement;
  /** Reduces a need to the votes with these conditions. A voter may fill any of them. */
  readonly only: (need: Need) => Need;
  /** Tags group names with these conditions, as the quorum solver counts them. */
  readonly as: (groups: readonly GroupName[]) => readonly GroupName[];
}

/** Lists each distinct set of conditions. If all votes share one, there is one entry and groups keep their names. */
export function listVoteModes(requirement: Requirement): readonly VoteMode[] {
  const casts = votesIn(requirement.need).flatMap(({ cast }) => cast ?? []);
  if (casts.length === 0) return [{ asked: requirement, only: (need) => need, as: (groups) => groups }];
  const { assurance, stepUp, passkey, passkeyMeetsStepUp, hours, ...others } = requirement;
  return distinctBy(casts, voteConditionsKey).map((cast) => {
    const only = (need: Need): Need => votesWithConditions(need, cast);
    const asked = { ...others, ...cast, need: only(requirement.need) };
    return { asked, only, as: (groups) => [anybody, ...groups].map((group) => tagGroup(group, cast)) };
  });
}

function votesWithConditions(need: Need, cast: VoteConditions): Need {
  const matching = votesIn(need).filter((votes) => votes.cast !== undefined && hasSameConditions(votes.cast, cast));
  return { kind: "any", of: matching.map(({ cast: _, ...votes }) => votes) };
}

/** The group names that fill this slot: plain names, or tagged ones if the vote has conditions of its own. */
export function slotGroupsFor({ groups, cast }: Votes): readonly GroupName[] {
  if (cast === undefined) return groups;
  return (groups.length === 0 ? [anybody] : groups).map((group) => tagGroup(group, cast));
}

/** Stands for every voter, whatever groups they are in. */
const anybody = asGroupName("");

function tagGroup(group: GroupName, cast: VoteConditions): GroupName {
  return asGroupName(`${group}\n${voteConditionsKey(cast)}`);
}
