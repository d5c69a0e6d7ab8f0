// Merges two approval needs into one that is met only when both are met.
import type { Need, VoteConditions } from "../../core/policy/policy.ts";
import { stricterVoteConditions } from "../policy/stricter-vote-conditions.ts";
import { hasSameConditions, voteConditionsKey } from "./vote-conditions.ts";

type Votes = Extract<Need, { kind: "votes" }>;

/** Votes from the same groups, with the conditions on each vote, strictest first. */
interface CountedNeed {
  readonly votes: Votes;
  readonly casts: readonly (VoteConditions | undefined)[];
}

/** A need split into plain vote counts, keyed by their groups, and all other parts. */
interface Parts {
  readonly counts: ReadonlyMap<string, CountedNeed>;
  readonly others: readonly Need[];
}

/**
 * Votes from the same groups merge to the higher count, so one person meets two rules that each need one of platform.
 * Choices and stages stay separate, each needing its own people, and duplicates are dropped. So neither the order nor
 * repetition of merges matters.
 */
export function bothNeeds(a: Need, b: Need): Need {
  if (needKey(a) === needKey(b)) return a;
  const [ours, theirs] = [splitNeed(a), splitNeed(b)];
  const counts = new Map(ours.counts);
  for (const [key, votes] of theirs.counts) counts.set(key, higherCount(counts.get(key) ?? votes, votes));
  const needs = [
    ...[...counts.values()].flatMap(groupByConditions),
    ...ours.others,
    ...withoutExisting(theirs.others, ours.others),
  ];
  const [only] = needs;
  return needs.length === 1 && only !== undefined ? only : { kind: "all", of: needs };
}

function higherCount({ votes: a, casts }: CountedNeed, { votes: b, casts: others }: CountedNeed): CountedNeed {
  const votes = toVotes(a, Math.max(a.count, b.count), Math.max(distinctGroupCount(a), distinctGroupCount(b)));
  const [more, fewer] = casts.length >= others.length ? [casts, others] : [others, casts];
  return { votes, casts: more.map((cast, index) => bothConditions(cast, fewer[index])) };
}

/** The first vote meets what either need demands of its first vote, the second of its second, and so on. */
function bothConditions(a: VoteConditions | undefined, b: VoteConditions | undefined): VoteConditions | undefined {
  return a === undefined || b === undefined ? (a ?? b) : stricterVoteConditions(a, b);
}

/** Groups votes with equal conditions. Where distinct groups are required, each vote must meet all the conditions. */
function groupByConditions({ votes, casts }: CountedNeed): readonly Votes[] {
  if (casts.every((cast) => cast === undefined)) return [votes];
  if (distinctGroupCount(votes) > 1) return [withConditions(votes, casts.reduce(bothConditions))];
  const runs: Votes[] = [];
  for (const cast of casts) {
    const last = runs.at(-1);
    if (last !== undefined && hasSameConditions(last.cast ?? {}, cast ?? {}))
      runs.splice(-1, 1, { ...last, count: last.count + 1 });
    else runs.push(withConditions(toVotes(votes, 1, 1), cast));
  }
  return runs;
}

function withConditions(votes: Votes, cast: VoteConditions | undefined): Votes {
  return cast === undefined ? votes : { ...votes, cast };
}

function toVotes({ groups, isDefault }: Votes, count: number, distinctGroups: number): Votes {
  return {
    kind: "votes",
    count,
    groups,
    ...(isDefault && { isDefault }),
    ...(distinctGroups > 1 ? { distinctGroups } : {}),
  };
}

/**
 * Within one need, votes of the same groups add up, also with one part that asks for different groups. If several parts
 * ask for that, the largest is counted, whatever their order, and the others stay separate.
 */
function splitNeed(need: Need): Parts {
  const others: Need[] = [];
  const leaves: Votes[] = [];
  for (const part of flattenNeed(need)) {
    if (part.kind === "votes" && isMeetable(part)) leaves.push(part);
    else others.push(part);
  }
  const counts = new Map<string, CountedNeed>();
  for (const [key, sameGroup] of Map.groupBy(leaves, groupKey)) {
    const [first, ...rest] = sameGroup.toSorted(bySize);
    if (first === undefined) continue;
    const added = rest.filter((votes) => distinctGroupCount(first) === 1 || distinctGroupCount(votes) === 1);
    const casts = sameGroup
      .filter((votes) => votes === first || added.includes(votes))
      .flatMap(({ count, cast }) => Array.from({ length: count }, () => cast));
    counts.set(key, { votes: added.reduce(addVotes, first), casts });
    others.push(...rest.filter((votes) => distinctGroupCount(first) > 1 && distinctGroupCount(votes) > 1));
  }
  return { counts, others };
}

function distinctGroupCount({ distinctGroups = 1 }: Votes): number {
  return distinctGroups;
}

/** Parts that ask for different groups come first, so that a sum has at most one of them. */
function bySize(a: Votes, b: Votes): number {
  return (
    Math.sign(distinctGroupCount(b) - 1) - Math.sign(distinctGroupCount(a) - 1) ||
    b.count - a.count ||
    distinctGroupCount(b) - distinctGroupCount(a)
  );
}

function addVotes(a: Votes, b: Votes): Votes {
  return toVotes(a, a.count + b.count, Math.max(distinctGroupCount(a), distinctGroupCount(b)));
}

/** Counts that nobody can meet, and an `all` of nothing, must not vanish in a sum. */
function isMeetable({ count, distinctGroups = 1 }: Votes): boolean {
  return Number.isInteger(count) && count > 0 && Number.isInteger(distinctGroups) && distinctGroups <= count;
}

function flattenNeed(need: Need): readonly Need[] {
  return need.kind === "all" && need.of.length > 0 ? need.of.flatMap(flattenNeed) : [need];
}

/** The parts that are not already in `known`. A part that is required twice must be there twice. */
function withoutExisting(parts: readonly Need[], known: readonly Need[]): readonly Need[] {
  const remainingKeys = known.map(needKey);
  return parts.filter((part) => {
    const index = remainingKeys.indexOf(needKey(part));
    if (index < 0) return true;
    remainingKeys.splice(index, 1);
    return false;
  });
}

function castKey({ cast }: Votes): readonly string[] {
  return cast === undefined ? [] : [voteConditionsKey(cast)];
}

/** A rule without `from` needs people of its own, also beside a rule that happens to name every group. */
function groupKey({ groups, isDefault }: Votes): string {
  return `${JSON.stringify([...new Set(groups)].sort())}${isDefault ? " by default" : ""}`;
}

/** A key that is equal for needs that differ only in an order that does not matter. */
export function needKey(need: Need): string {
  if (need.kind === "votes")
    return JSON.stringify([need.count, groupKey(need), need.distinctGroups ?? 1, ...castKey(need)]);
  const parts = need.of.map(needKey);
  return JSON.stringify([need.kind, need.kind === "stages" ? parts : parts.sort()]);
}
