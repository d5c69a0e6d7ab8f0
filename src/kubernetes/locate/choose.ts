// Tries the candidates for one field, narrowest first, and picks the narrowest that is proved, unless it has an equal rival.
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { oneLine } from "../../core/text/one-line.ts";
import { type Failed, failedEdit } from "./prove.ts";

/**
 * - `written`: the value is written there.
 * - `alias`: an alias is written there, and a value would replace it.
 * - `override`: a key or an entry that the app's own file lacks or leaves empty.
 * - `guess`: the same, with a key that most charts have.
 * - `base`: the value is in a base, in common values or in a chart's defaults. Only the configuration can choose it.
 */
const tiers = ["written", "alias", "override", "guess", "base"] as const;

export interface Rank {
  readonly tier: (typeof tiers)[number];
  readonly fit: number;
}

/** 0 for equally narrow places. */
export const byNarrowness = (a: Rank, b: Rank): number =>
  tiers.indexOf(a.tier) - tiers.indexOf(b.tier) || b.fit - a.fit;

export interface Attempt<P> {
  /** The same for candidates that make the same edit. */
  readonly key: string;
  /** Why the edit is not tried. */
  readonly obstacle: Failed | null;
  /** A refusal ends the search. */
  prove(): Promise<P | Failed | Refusal>;
}

export interface Rejected<C> extends Omit<Failed, "kind"> {
  readonly candidate: C;
}

type Chosen<C, P> = { readonly kind: "chosen"; readonly candidate: C; readonly proof: P };
export type Choice<C, P> =
  | Chosen<C, P>
  | { readonly kind: "several"; readonly both: readonly C[] }
  | { readonly kind: "none"; readonly rejected: readonly Rejected<C>[] };

/** Each trial costs a render. */
const maxTrials = 16;
const untried = failedEdit("was not tried, because there are too many candidates");

/** `isRival`: whether two equally narrow candidates are different places, of which nobody can tell the right one. */
export async function choose<C extends Rank, P extends { readonly kind: "proved" }>(
  candidates: readonly C[],
  attempt: (candidate: C, rejected: readonly Rejected<C>[]) => Attempt<P>,
  isRival: (a: C, b: C) => boolean,
): Promise<Choice<C, P> | Refusal> {
  const rejected: Rejected<C>[] = [];
  const tried = new Set<string>();
  let chosen: Chosen<C, P> | null = null;
  for (const candidate of candidates) {
    if (chosen !== null && byNarrowness(chosen.candidate, candidate) !== 0) break;
    if (chosen !== null && !isRival(chosen.candidate, candidate)) continue;
    const { key, obstacle, prove } = attempt(candidate, rejected);
    if (tried.has(key)) continue;
    const failure = tried.size >= maxTrials ? untried : obstacle;
    if (failure !== null) {
      rejected.push({ ...failure, candidate });
      // An untried rival leaves the place uncertain.
      if (chosen !== null && failure === untried) return { kind: "none", rejected };
      continue;
    }
    tried.add(key);
    const proof = await prove();
    if (isRefusal(proof)) return proof;
    if (proof.kind === "failed") rejected.push({ ...proof, candidate });
    else if (chosen !== null) return { kind: "several", both: [chosen.candidate, candidate] };
    else chosen = { kind: "chosen", candidate, proof };
  }
  return chosen ?? { kind: "none", rejected };
}

const maxShown = 5;

/** A sentence for each of the likeliest candidates, with what its edit does instead. */
export function describeRejected<C extends Rank>(
  rejected: readonly Rejected<C>[],
  placeName: (candidate: C) => string,
): readonly string[] {
  const likely = rejected.filter(({ setsField }) => setsField);
  const shown = likely.length > 0 ? likely : rejected.filter(({ candidate }) => candidate.tier !== "guess");
  const lines = [
    ...new Set(shown.map(({ candidate, reason }) => `An edit of ${placeName(candidate)} ${oneLine(reason, 200)}.`)),
  ];
  const more = lines.length > maxShown ? [`There are ${lines.length - maxShown} more candidates.`] : [];
  return [...lines.slice(0, maxShown), ...more];
}
