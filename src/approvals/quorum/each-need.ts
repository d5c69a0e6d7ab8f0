// Merges approval needs that are counted separately, so that one person may count for several.
import type { Need } from "../../core/policy/policy.ts";
import { impliesConditions } from "../policy/stricter-vote-conditions.ts";
import { needKey } from "./both-needs.ts";

type Votes = Extract<Need, { kind: "votes" }>;

/** Drops a need that another one implies, so people see only what is really required. */
export function eachNeed(a: Need, b: Need): Need {
  const parts = [a, b].flatMap((need) => (need.kind === "each" ? need.of : [need]));
  const distinct = parts.filter(
    (part, index) =>
      !parts.some((other, at) => at !== index && impliesNeed(other, part) && (at < index || !impliesNeed(part, other))),
  );
  const [only] = distinct;
  return distinct.length === 1 && only !== undefined ? only : { kind: "each", of: distinct };
}

/** Whether meeting `one` always meets `other`. Returns false if that is not easy to determine. */
export function impliesNeed(one: Need, other: Need): boolean {
  if (needKey(one) === needKey(other)) return true;
  // Nobody meets an empty need.
  if (one.kind !== "votes" && one.of.length === 0) return false;
  if (one.kind === "any") return one.of.every((way) => impliesNeed(way, other));
  if (other.kind === "any") return other.of.some((way) => impliesNeed(one, way));
  if (one.kind !== "votes") return partsMeet(one, other) || one.of.some((part) => impliesNeed(part, other));
  return other.kind === "votes" && votesMeet(one, other);
}

/** Compares the two needs part by part. */
function partsMeet(one: Exclude<Need, Votes>, other: Need): boolean {
  if (other.kind !== one.kind || other.of.length !== one.of.length) return false;
  return other.of.every((part, index) => {
    const same = one.of[index];
    return same !== undefined && impliesNeed(same, part);
  });
}

function votesMeet(one: Votes, other: Votes): boolean {
  const [groups, wider] = [new Set(one.groups), new Set(other.groups)];
  const isWithin = wider.size === 0 || (groups.size > 0 && one.groups.every((group) => wider.has(group)));
  const isDistinct = (other.distinctGroups ?? 1) <= (one.distinctGroups ?? 1);
  return (
    isWithin &&
    isDistinct &&
    one.count >= other.count &&
    other.count > 0 &&
    impliesConditions(one.cast ?? {}, other.cast ?? {})
  );
}
