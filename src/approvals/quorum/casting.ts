// How votes must be cast where rules ask differently: a fresh sign-in is asked of those whose vote its rule needs, and of no others.

import { asGroupName, type GroupName } from "../../core/ids.ts";
import { canonicalJson } from "../../core/json/digest.ts";
import type { Json } from "../../core/json/json.ts";
import type { Casting, Need, Requirement } from "../../core/policy/policy.ts";

type Votes = Extract<Need, { kind: "votes" }>;

/** The need with each of its votes changed. */
export function mapVotes(need: Need, change: (votes: Votes) => Votes): Need {
  return need.kind === "votes" ? change(need) : { ...need, of: need.of.map((part) => mapVotes(part, change)) };
}

export function votesIn(need: Need): readonly Votes[] {
  return need.kind === "votes" ? [need] : need.of.flatMap(votesIn);
}

export function castingOf({ assurance, stepUp, hours }: Casting): Casting {
  return {
    ...(assurance === undefined ? {} : { assurance }),
    ...(stepUp === undefined ? {} : { stepUp }),
    ...(hours === undefined ? {} : { hours }),
  };
}

export function isCastAlike(a: Casting, b: Casting): boolean {
  return castingKey(a) === castingKey(b);
}

/** Ways are compared with each other again and again, and none changes. */
const keys = new WeakMap<Casting, string>();

/** The same for the same demands. */
export function castingKey(cast: Casting): string {
  const known = keys.get(cast) ?? canonicalJson(castingOf(cast) as unknown as Json);
  keys.set(cast, known);
  return known;
}

/** Every vote of the need says for itself how it must be cast. */
export function withCasting({ need, ...asked }: Requirement, change = (cast: Casting): Casting => cast): Need {
  return mapVotes(need, (votes) => ({ ...votes, cast: change(votes.cast ?? castingOf(asked)) }));
}

/** One way in which votes of a requirement must be cast. */
export interface Way {
  /** The requirement as if it asked for the votes that are cast so, and for no others. */
  readonly asked: Requirement;
  /** The votes of a need that are cast so, any of which somebody may fill. */
  readonly only: (need: Need) => Need;
  /** Groups as a vote that is cast so counts for them. */
  readonly as: (groups: readonly GroupName[]) => readonly GroupName[];
}

/** Each of the different ways; where the same is asked of all votes there is one, and groups keep their names. */
export function waysToCast(requirement: Requirement): readonly Way[] {
  const casts = votesIn(requirement.need).flatMap(({ cast }) => cast ?? []);
  if (casts.length === 0) return [{ asked: requirement, only: (need) => need, as: (groups) => groups }];
  const { assurance: _, stepUp: __, hours: ___, ...others } = requirement;
  return [...new Map(casts.map((cast) => [castingKey(cast), cast])).values()].map((cast) => {
    const only = (need: Need): Need => castSo(need, cast);
    const asked = { ...others, ...cast, need: only(requirement.need) };
    return { asked, only, as: (groups) => [anybody, ...groups].map((group) => groupAs(group, cast)) };
  });
}

function castSo(need: Need, cast: Casting): Need {
  const same = votesIn(need).filter((votes) => votes.cast !== undefined && isCastAlike(votes.cast, cast));
  return { kind: "any", of: same.map(({ cast: _, ...votes }) => votes) };
}

/** By these somebody's vote fills a place: the groups' own names, unless it must be cast in a way of its own. */
export function placesFor({ groups, cast }: Votes): readonly GroupName[] {
  if (cast === undefined) return groups;
  return (groups.length === 0 ? [anybody] : groups).map((group) => groupAs(group, cast));
}

/** Stands for every voter, whatever groups they are in. */
const anybody = asGroupName("");

function groupAs(group: GroupName, cast: Casting): GroupName {
  return asGroupName(`${group}\n${castingKey(cast)}`);
}
