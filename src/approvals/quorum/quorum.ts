// Solves exactly whether a set of approvals is enough. One human fills one slot, whatever the order of votes.
// Stages are computed from the votes and not stored, so that withdrawing one vote never undoes another.
import { asHumanId, type GroupName, type HumanId } from "../../core/ids.ts";
import type { Need } from "../../core/policy/policy.ts";
import { voteAssignments } from "./vote-assignments.ts";
import { slotGroupsFor } from "./vote-conditions.ts";

export interface Voter {
  readonly human: HumanId;
  readonly groups: readonly GroupName[];
  /** Delegated groups. With these the voter acts for the delegator, whose right fills one slot whoever uses it. */
  readonly delegated?: readonly { readonly by: HumanId; readonly groups: readonly GroupName[] }[];
}

/** This many more people, each from one of these groups. No groups means anybody who may vote. */
export interface Missing {
  readonly count: number;
  readonly groups: readonly GroupName[];
}

export interface QuorumResult {
  readonly met: boolean;
  /** The votes that the closest alternative lacks. Empty if the need is met. */
  readonly missing: readonly Missing[];
}

interface Leaf extends Missing {
  /** A member of any of these groups fills it. Empty means anybody. */
  readonly places: readonly GroupName[];
}

/** Several accounts of one human count once, with the groups of all of them. */
export function solveNeed(need: Need, voters: readonly Voter[]): QuorumResult {
  if (need.kind === "each" && need.of.length > 0) {
    const missing = need.of.flatMap((part) => solveNeed(part, voters).missing);
    return { met: missing.length === 0, missing: withoutImplied(missing) };
  }
  const assignments = [...voteAssignments(onePerHuman(voters))].map(onePerHuman);
  let nearest: readonly Missing[] | null = null;
  for (const leaves of alternatives(need)) {
    if (leaves.length === 0 || !leaves.every((leaf) => Number.isInteger(leaf.count) && leaf.count > 0)) continue;
    const missing = fewestMissing(leaves, assignments);
    if (missing.length === 0) return { met: true, missing };
    if (nearest === null || totalMissing(missing) < totalMissing(nearest)) nearest = missing;
  }
  // An empty choice, or a need of zero approvals, can never be met. Loading rejects both.
  return { met: false, missing: nearest ?? [{ count: 1, groups: [] }] };
}

/** Drops a missing part that another missing part implies. */
function withoutImplied(missing: readonly Missing[]): readonly Missing[] {
  const isWithin = (inner: Missing, outer: Missing): boolean =>
    inner.count >= outer.count &&
    (outer.groups.length === 0 ||
      (inner.groups.length > 0 && inner.groups.every((group) => outer.groups.includes(group))));
  return missing.filter(
    (part, index) =>
      !missing.some((other, at) => at !== index && isWithin(other, part) && (at < index || !isWithin(part, other))),
  );
}

/** Whether one more vote from these groups brings any alternative closer to being met. Voters may change slots. */
export function canHelp(need: Need, voters: readonly Voter[], extra: Pick<Voter, "groups" | "delegated">): boolean {
  if (need.kind === "each") return need.of.some((part) => canHelp(part, voters, extra));
  const assignmentsOf = (people: readonly Voter[]) => [...voteAssignments(onePerHuman(people))].map(onePerHuman);
  const [before, after] = [
    assignmentsOf(voters),
    assignmentsOf([...voters, { ...extra, human: asHumanId("one more") }]),
  ];
  return [...alternatives(need)].some(
    (leaves) => totalMissing(fewestMissing(leaves, after)) < totalMissing(fewestMissing(leaves, before)),
  );
}

/** How many of the stages, from the first one on, are met by all of the voters together. */
export function countMetStages(stages: readonly Need[], voters: readonly Voter[]): number {
  let met = 0;
  while (met < stages.length && solveNeed({ kind: "all", of: stages.slice(0, met + 1) }, voters).met) met += 1;
  return met;
}

/**
 * Returns the part that is open for votes: the first unmet stage and those before it, because one more vote there may
 * free somebody for a later stage. Once every stage is met, all of it is open.
 */
export function openPart(need: Need, voters: readonly Voter[]): Need {
  if (need.kind === "votes") return need;
  if (need.kind !== "stages") return { ...need, of: need.of.map((part) => openPart(part, voters)) };
  const open = need.of.slice(0, countMetStages(need.of, voters) + 1);
  return { kind: "all", of: open.map((stage) => openPart(stage, voters)) };
}

/** How many stages are open in the whole need; it grows when one is met. */
export function countOpenStages(need: Need, voters: readonly Voter[]): number {
  if (need.kind === "votes") return 0;
  const nested = need.of.reduce((sum, part) => sum + countOpenStages(part, voters), 0);
  return need.kind === "stages" ? nested + countMetStages(need.of, voters) : nested;
}

/** Every group that a need names. */
export function needGroups(need: Need): readonly GroupName[] {
  return need.kind === "votes" ? need.groups : [...new Set(need.of.flatMap(needGroups))];
}

/** Whether somebody in these groups is among those whom the need names, however their vote must be cast. */
export function isNamedByNeed(need: Need, groups: readonly GroupName[]): boolean {
  if (need.kind === "votes") return need.groups.length === 0 || need.groups.some((group) => groups.includes(group));
  return need.of.some((part) => isNamedByNeed(part, groups));
}

function* alternatives(need: Need): Generator<readonly Leaf[]> {
  if (need.kind === "votes") yield* needLeaves(need);
  else if (need.kind === "any") for (const part of need.of) yield* alternatives(part);
  // An empty need has no alternative, rather than one that needs nobody.
  else if (need.of.length > 0) yield* product(need.of);
}

/** With `distinctGroups`: one vote from each group of a subset, and the rest from any of the groups. */
function* needLeaves(need: Extract<Need, { kind: "votes" }>): Generator<readonly Leaf[]> {
  const { count, groups, distinctGroups = 1 } = need;
  const leaf = (votes: number, groups: readonly GroupName[]): Leaf => ({
    count: votes,
    groups,
    places: slotGroupsFor({ ...need, groups }),
  });
  if (distinctGroups === 1) {
    yield [leaf(count, groups)];
    return;
  }
  if (!Number.isInteger(distinctGroups) || distinctGroups < 1 || distinctGroups > count) return;
  const others = count > distinctGroups ? [leaf(count - distinctGroups, groups)] : [];
  for (const subset of subsets([...new Set(groups)], distinctGroups))
    yield [...subset.map((group) => leaf(1, [group])), ...others];
}

function* subsets<T>(items: readonly T[], size: number): Generator<readonly T[]> {
  if (size === 0) {
    yield [];
    return;
  }
  for (const [index, first] of items.entries())
    for (const rest of subsets(items.slice(index + 1), size - 1)) yield [first, ...rest];
}

function* product(needs: readonly Need[]): Generator<readonly Leaf[]> {
  const [first, ...others] = needs;
  if (first === undefined) {
    yield [];
    return;
  }
  for (const head of alternatives(first)) for (const tail of product(others)) yield [...head, ...tail];
}

/** Returns what is missing under the vote assignment that leaves the fewest slots empty. */
function fewestMissing(leaves: readonly Leaf[], assignments: readonly (readonly Voter[])[]): readonly Missing[] {
  let best: readonly Missing[] | null = null;
  for (const people of assignments) {
    const missing = unfilledSlots(leaves, people);
    if (missing.length === 0) return missing;
    if (best === null || totalMissing(missing) < totalMissing(best)) best = missing;
  }
  return best ?? [];
}

/** Matches people to slots with Kuhn's algorithm (augmenting paths), and returns the empty slots for each leaf. */
function unfilledSlots(leaves: readonly Leaf[], people: readonly Voter[]): readonly Missing[] {
  // Narrow slots are filled first, so that what is missing names the wider choice of groups.
  const breadth = ({ groups }: Leaf): number => groups.length || Number.MAX_SAFE_INTEGER;
  const slots = leaves
    .toSorted((a, b) => breadth(a) - breadth(b))
    .flatMap((leaf) => Array.from({ length: leaf.count }, () => leaf));
  const slotOf = new Map<number, number>();
  const missing = new Map<Leaf, number>();
  slots.forEach((leaf, slot) => {
    if (!assignSlot(slot, slots, people, slotOf, new Set())) missing.set(leaf, (missing.get(leaf) ?? 0) + 1);
  });
  return leaves
    .map((leaf) => ({ count: missing.get(leaf) ?? 0, groups: leaf.groups }))
    .filter(({ count }) => count > 0);
}

function assignSlot(
  slot: number,
  slots: readonly Leaf[],
  people: readonly Voter[],
  slotOf: Map<number, number>,
  tried: Set<number>,
): boolean {
  const places = slots[slot]?.places;
  if (places === undefined) return false;
  for (const [index, person] of people.entries()) {
    if (tried.has(index) || !(places.length === 0 || places.some((place) => person.groups.includes(place)))) continue;
    tried.add(index);
    const heldSlot = slotOf.get(index);
    if (heldSlot === undefined || assignSlot(heldSlot, slots, people, slotOf, tried)) {
      slotOf.set(index, slot);
      return true;
    }
  }
  return false;
}

function onePerHuman(voters: readonly Voter[]): readonly Voter[] {
  const accounts = Map.groupBy(voters, (voter) => voter.human);
  const people = [...accounts].map(([human, all]) => {
    const delegated = all.flatMap((voter) => voter.delegated ?? []);
    const groups = [...new Set(all.flatMap((voter) => voter.groups))];
    return { human, groups, ...(delegated.length === 0 ? {} : { delegated }) };
  });
  return people.sort((a, b) => (a.human < b.human ? -1 : 1));
}

function totalMissing(missing: readonly Missing[]): number {
  return missing.reduce((sum, slot) => sum + slot.count, 0);
}
