// Picks the approval alternative to show: the one closest to being met, then the one with most approvers.
import type { Need } from "../../core/policy/policy.ts";
import { openPart, solveNeed, type Voter } from "./quorum.ts";

/** `countApprovers` counts the people who can help with a need that has no alternatives. */
export function easiestAlternative(need: Need, voters: readonly Voter[], countApprovers: (way: Need) => number): Need {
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
