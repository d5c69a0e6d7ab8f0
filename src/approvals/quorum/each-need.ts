// Needs that one person may meet together: each is counted by itself.
import type { Need } from "../../core/policy/policy.ts";
import { isCastToo } from "../policy/stricter-casting.ts";
import { keyOf } from "./both-needs.ts";

type Votes = Extract<Need, { kind: "votes" }>;

/** What is met with another of them anyway is left out, so that people read what is asked of them and no more. */
export function eachNeed(a: Need, b: Need): Need {
  const parts = [a, b].flatMap((need) => (need.kind === "each" ? need.of : [need]));
  const of = parts.filter(
    (part, index) =>
      !parts.some((other, at) => at !== index && meetsToo(other, part) && (at < index || !meetsToo(part, other))),
  );
  const [only] = of;
  return of.length === 1 && only !== undefined ? only : { kind: "each", of };
}

/** Whether whoever meets `one` surely meets `other` as well; false where that cannot be seen easily. */
export function meetsToo(one: Need, other: Need): boolean {
  if (keyOf(one) === keyOf(other)) return true;
  // Of nothing there is nobody who meets it.
  if (one.kind !== "votes" && one.of.length === 0) return false;
  if (one.kind === "any") return one.of.every((way) => meetsToo(way, other));
  if (other.kind === "any") return other.of.some((way) => meetsToo(one, way));
  if (one.kind !== "votes") return partsMeet(one, other) || one.of.some((part) => meetsToo(part, other));
  return other.kind === "votes" && votesMeet(one, other);
}

/** Each part by the people of the same part of the other. */
function partsMeet(one: Exclude<Need, Votes>, other: Need): boolean {
  if (other.kind !== one.kind || other.of.length !== one.of.length) return false;
  return other.of.every((part, index) => {
    const same = one.of[index];
    return same !== undefined && meetsToo(same, part);
  });
}

function votesMeet(one: Votes, other: Votes): boolean {
  const [groups, wider] = [new Set(one.groups), new Set(other.groups)];
  const isWithin = wider.size === 0 || (groups.size > 0 && one.groups.every((group) => wider.has(group)));
  const isDistinct = (other.distinctGroups ?? 1) <= (one.distinctGroups ?? 1);
  return (
    isWithin && isDistinct && one.count >= other.count && other.count > 0 && isCastToo(one.cast ?? {}, other.cast ?? {})
  );
}
