// Works out who can approve a request now, and describes how many they are.
// People who only need to sign in again count too, because at night all sign-ins may be old.

import { getOrCompute, memoizeWeak } from "../../core/async/memoize.ts";
import type { GroupName, HumanId } from "../../core/ids.ts";
import type { PersonRef } from "../../core/person.ts";
import type { Need, Requirement } from "../../core/policy/policy.ts";
import type { Request } from "../../core/records/request.ts";
import { counted } from "../../core/text/plural.ts";
import type { Eligibility } from "../lifecycle/events.ts";
import { approvingVoters, solveQuorum } from "./counting-votes.ts";
import { formatRemainingNeed } from "./format-need.ts";
import { isOwnRequest } from "./own-request.ts";
import { modesOpenTo } from "./passkeys.ts";
import { canHelp, openPart, solveNeed, type Voter } from "./quorum.ts";
import { listVoteModes } from "./vote-conditions.ts";
import { potentialSlots, votingRights } from "./voting-rights.ts";

export interface Candidate extends Eligibility {
  readonly person: PersonRef;
}

export interface EligibleApprovers {
  /** "1 approval from payments-leads (4 people can approve)" */
  readonly message: string;
  /** The first half of `message`: "1 approval from payments-leads". */
  readonly needed: string;
  /** Whether a person in no group can approve too. */
  readonly isAnybody: boolean;
  /** How many more people could approve once they have signed in. */
  readonly unsure: number;
  /** Members of the required groups, sorted by name. Where anybody can approve, the others are not listed. */
  readonly eligible: readonly PersonRef[];
  /** The eligible people who can help with `needed`, which names the easiest alternative. */
  readonly easiest: readonly PersonRef[];
  /** The people among `unsure` whose groups have expired, and who only need to sign in again. */
  readonly lapsed: readonly PersonRef[];
}

/**
 * Finds the members of the needed groups whose vote could fill a missing slot in an open stage. Leaves out the
 * requester, the authors, their other accounts, and people who have approved. People who must sign in first are counted
 * separately.
 */
export function findEligibleApprovers(request: Request, candidates: readonly Candidate[]): EligibleApprovers {
  const eligibilities = new Map(candidates.map((candidate) => [candidate.person.human, candidate]));
  const { requirement } = request;
  if (requirement === null || solveQuorum(request, eligibilities).met) return nothingMore;
  const voters = approvingVoters(request, eligibilities);
  const open = openPart(requirement.need, voters);
  const voted = new Set(voters.map((voter) => voter.human));
  const modes = listVoteModes(requirement);
  const others = candidates.filter(
    ({ person, active, alsoKnownAs = [], lacksPasskey }) =>
      active &&
      modesOpenTo({ lacksPasskey }, modes).length > 0 &&
      ![person.human, ...alsoKnownAs].some((id) => voted.has(id)) &&
      !isOwnRequest(request, person.human, alsoKnownAs),
  );
  const slotsOf = cachedSlots({ ...request, requirement });
  const withSlots = others.map((candidate) => ({ candidate, places: slotsOf(candidate) }));
  const helps = cachedCanHelp(open, voters);
  const helpers = withSlots.filter(({ places }) => helps(places));
  const slotsForGroups = (groups: readonly GroupName[], ways = modes) => ({
    groups: ways.flatMap(({ as }) => as(groups)),
  });
  const approvers = onePerHuman(helpers.map(({ candidate }) => candidate));
  const approversFor = (alternative: Need) => {
    if (alternative === requirement.need) return approvers;
    const helpsAlternative = cachedCanHelp(openPart(alternative, voters), voters);
    return onePerHuman(helpers.filter(({ places }) => helpsAlternative(places)).map(({ candidate }) => candidate));
  };
  const isForAnybody = (alternative: Need): boolean =>
    canHelp(openPart(alternative, voters), voters, slotsForGroups([]));
  const alternative = easiestAlternative(requirement.need, voters, (option) =>
    isForAnybody(option) ? Number.POSITIVE_INFINITY : approversFor(option).size,
  );
  const easiest = approversFor(alternative);
  const unsure = others.filter(
    (c) =>
      !approvers.has(c.person.human) &&
      canHelp(open, voters, slotsForGroups(votingRights(request, c.person.human, c).all, modesOpenTo(c, modes))),
  );
  const counts = {
    able: easiest.size,
    others: approvers.size - easiest.size,
    unsure: onePerHuman(unsure).size,
    isAnybody: isForAnybody(alternative),
  };
  const sortedByName = (refs: ReadonlyMap<HumanId, PersonRef>) =>
    [...refs.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  const eligible = sortedByName(approvers);
  const lapsed = sortedByName(onePerHuman(unsure.filter((c) => (c.lapsedGroups ?? c.unconfirmedGroups) !== undefined)));
  const needed = formatRemainingNeed(alternative, voters);
  const { isAnybody, unsure: signInCount } = counts;
  const message = `${needed} (${formatApproverCounts(counts)})`;
  const easiestByName = easiest === approvers ? eligible : sortedByName(easiest);
  return { message, needed, isAnybody, unsure: signInCount, eligible, easiest: easiestByName, lapsed };
}

const nothingMore: EligibleApprovers = {
  message: "nothing more",
  needed: "nothing more",
  isAnybody: false,
  unsure: 0,
  eligible: [],
  easiest: [],
  lapsed: [],
};

/** People with the same rights get the same object: there are many people and few groups. */
function cachedSlots(request: Request & { readonly requirement: Requirement }): (candidate: Candidate) => Slots {
  const cache = new Map<string, Slots>();
  return (candidate) => {
    const { person, groups, weakGroups, assurance, lacksPasskey, delegated } = candidate;
    // Whether a delegation counts depends on who holds it.
    if (delegated !== undefined) return potentialSlots(request, person.human, candidate);
    const rights = { groups, weakGroups, assurance, lacksPasskey };
    return getOrCompute(cache, JSON.stringify(rights), () => potentialSlots(request, person.human, rights));
  };
}

function cachedCanHelp(need: Need, voters: readonly Voter[]): (places: Slots) => boolean {
  return memoizeWeak((places: Slots) => canHelp(need, voters, places));
}

type Slots = Pick<Voter, "groups" | "delegated">;

function onePerHuman(candidates: readonly Candidate[]): ReadonlyMap<HumanId, PersonRef> {
  return new Map(candidates.map(({ person }) => [person.human, person]));
}

/** If a person in no group can approve, so can every full member of the workspace but the requester. */
function formatApproverCounts(counts: {
  readonly able: number;
  readonly others: number;
  readonly unsure: number;
  readonly isAnybody: boolean;
}): string {
  if (counts.isAnybody) return "everybody but the requester can approve";
  const helpers = counted(counts.able, "person can approve", "people can approve");
  const others = counts.others === 0 ? "" : `, ${counts.others} more ${alternativeApproversText}`;
  return `${helpers}${others}${counts.unsure === 0 ? "" : `, ${counts.unsure} more once they sign in`}`;
}

export const alternativeApproversText = "could instead";

/**
 * Picks the approval alternative to show: the one closest to being met, then the one with most approvers.
 * `countApprovers` counts the people who can help with a need that has no alternatives.
 */
function easiestAlternative(need: Need, voters: readonly Voter[], countApprovers: (way: Need) => number): Need {
  const [first, ...others] = [...listAlternatives(need)];
  if (first === undefined || others.length === 0) return first ?? need;
  const measured = [first, ...others].map((way) => {
    const { missing } = solveNeed(openPart(way, voters), voters);
    return { way, missing: missing.reduce((sum, { count }) => sum + count, 0) };
  });
  const min = Math.min(...measured.map(({ missing }) => missing));
  const nearest = measured.filter(({ missing }) => missing === min).map(({ way }) => way);
  if (nearest.length === 1) return nearest[0] ?? need;
  return nearest.map((way) => ({ way, able: countApprovers(way) })).reduce((a, b) => (b.able > a.able ? b : a)).way;
}

/** Yields every alternative of the need. */
function* listAlternatives(need: Need): Generator<Need> {
  if (need.kind === "votes") yield need;
  else if (need.kind === "any") for (const part of need.of) yield* listAlternatives(part);
  else for (const of of product(need.of)) yield { ...need, of };
}

function* product(needs: readonly Need[]): Generator<readonly Need[]> {
  const [first, ...others] = needs;
  if (first === undefined) {
    yield [];
    return;
  }
  for (const head of listAlternatives(first)) for (const tail of product(others)) yield [head, ...tail];
}
