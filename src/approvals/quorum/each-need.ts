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

/** Whether meeting `met` always meets `other`. Returns false if that is not easy to determine. */
export function impliesNeed(met: Need, other: Need): boolean {
  if (needKey(met) === needKey(other)) return true;
  // Nobody meets an empty need.
  if (met.kind !== "votes" && met.of.length === 0) return false;
  if (met.kind === "any") return met.of.every((alternative) => impliesNeed(alternative, other));
  if (other.kind === "any") return other.of.some((alternative) => impliesNeed(met, alternative));
  if (met.kind !== "votes") return partsImply(met, other) || met.of.some((part) => impliesNeed(part, other));
  return other.kind === "votes" && votesImply(met, other);
}

/** Compares the two needs part by part. */
function partsImply(met: Exclude<Need, Votes>, other: Need): boolean {
  if (other.kind !== met.kind || other.of.length !== met.of.length) return false;
  return other.of.every((part, index) => {
    const counterpart = met.of[index];
    return counterpart !== undefined && impliesNeed(counterpart, part);
  });
}

function votesImply(met: Votes, other: Votes): boolean {
  const [groups, otherGroups] = [new Set(met.groups), new Set(other.groups)];
  const isWithin = otherGroups.size === 0 || (groups.size > 0 && met.groups.every((group) => otherGroups.has(group)));
  const isDistinct = (other.distinctGroups ?? 1) <= (met.distinctGroups ?? 1);
  return (
    isWithin &&
    isDistinct &&
    met.count >= other.count &&
    other.count > 0 &&
    impliesConditions(met.cast ?? {}, other.cast ?? {})
  );
}
