// Checks a need before anybody votes: whether it can ever be met, and how many alternatives it has.

import { asHumanId } from "../../core/ids.ts";
import type { Need } from "../../core/policy/policy.ts";
import { solveNeed, type Voter } from "./quorum.ts";

/** Whether all of these people together could meet it. */
export function couldEverMeet(need: Need, eligible: readonly Voter[]): boolean {
  return solveNeed(need, eligible).met;
}

/**
 * Adds enough placeholder people in no group to fill the parts that name no group. Such parts are open to all members
 * of the workspace, who are never listed.
 */
export function withPlaceholderVoters(need: Need, people: readonly Voter[]): readonly Voter[] {
  const others = Array.from({ length: countGrouplessVotes(need) }, (_, index) => ({
    human: asHumanId(`anybody ${index}`),
    groups: [],
  }));
  return [...people, ...others];
}

function countGrouplessVotes(need: Need): number {
  if (need.kind === "votes") return need.groups.length === 0 ? need.count : 0;
  return need.of.reduce((sum, part) => sum + countGrouplessVotes(part), 0);
}

/** Counts the alternatives of a need. Loading keeps this small, since each is solved separately. */
export function countAlternatives(need: Need): number {
  if (need.kind === "votes") return binomial(need.groups.length, need.distinctGroups ?? 1);
  const counts = need.of.map(countAlternatives);
  // Parts that are counted separately are solved separately.
  return need.kind === "any" || need.kind === "each"
    ? counts.reduce((sum, count) => sum + count, 0)
    : counts.reduce((p, count) => p * count, 1);
}

/** The binomial coefficient. Groups need to be told apart only if two or more are required. */
function binomial(n: number, k: number): number {
  if (k <= 1) return 1;
  let ways = 1;
  for (let index = 0; index < k; index += 1) ways = (ways * (n - index)) / (index + 1);
  return Math.max(1, Math.round(ways));
}
