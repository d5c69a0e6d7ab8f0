// Tries the candidates for one field, narrowest first, and takes the only one of the narrowest that is proved.
import type { Refusal } from "../../../core/refusal.ts";
import { automationAt } from "./automation.ts";
import { byNarrowness, type Candidate } from "./candidate.ts";
import { splicesFor } from "./edit.ts";
import type { Goal } from "./goal.ts";
import { type Proved, prove, type Trial } from "./prove.ts";
import { automated, type Rejected, severalPlaces } from "./refusals.ts";
import type { Renders } from "./renders.ts";
import { type Edits, withEdit } from "./sources.ts";
import type { Search } from "./wanted.ts";

export interface Chosen {
  readonly kind: "chosen";
  readonly candidate: Candidate;
  readonly edits: Edits;
  readonly proof: Proved;
}

export interface Choice {
  readonly goal: Goal;
  readonly candidates: readonly Candidate[];
  /** With the edits for the earlier fields. */
  readonly trial: Trial;
  /** The configuration names the place of this field. */
  readonly isAtPlace: boolean;
}

/** Each costs a render. */
const maxTrials = 16;

export async function choose(
  renders: Renders,
  choice: Choice,
): Promise<Chosen | Refusal | { kind: "none"; rejected: readonly Rejected[] }> {
  const { goal, trial } = choice;
  const rejected: Rejected[] = [];
  const tried = new Set<string>();
  let chosen: Chosen | null = null;
  for (const candidate of choice.candidates) {
    const { input, document, assignments } = candidate;
    if (chosen !== null && byNarrowness(chosen.candidate, candidate) !== 0) break;
    if (chosen !== null && !isRival(chosen.candidate, candidate)) continue;
    const splices = splicesFor(input.text, document, assignments);
    const key = JSON.stringify([input.path, splices]);
    if (tried.has(key) || assignments.length === 0) continue;
    const barred =
      whyBarred(candidate, choice) ??
      (tried.size >= maxTrials ? "was not tried, because there are too many candidates" : null);
    if (barred !== null || splices === null) {
      const isSource = barred !== null && tried.size < maxTrials && candidate.tier !== "guess";
      rejected.push({ candidate, says: barred ?? "can't be written there", setsField: isSource });
      // An untried rival leaves the place uncertain.
      if (chosen !== null && tried.size >= maxTrials) return { kind: "none", rejected };
      continue;
    }
    tried.add(key);
    const edits = withEdit(trial.edits, input, splices);
    const proof = await prove(renders, { ...trial, edits });
    const automation =
      proof.kind === "proved" || proof.setsField ? checkAutomation(renders.search, candidate, choice) : null;
    if (automation !== null) return automation;
    if (proof.kind === "failed") rejected.push({ candidate, says: proof.says, setsField: proof.setsField });
    else if (chosen !== null) return severalPlaces(renders.search, goal, [chosen.candidate, candidate]);
    else chosen = { kind: "chosen", candidate, edits, proof };
  }
  return chosen ?? { kind: "none", rejected };
}

/** An override would not be reverted, but it would turn the automation off without a word. */
function checkAutomation(search: Search, candidate: Candidate, { goal, candidates }: Choice): Refusal | null {
  const isOverride = candidate.tier === "override" || candidate.tier === "guess";
  const overridden = isOverride ? candidates.filter(({ tier }) => tier === "base") : [];
  for (const one of [candidate, ...overridden]) {
    const by = automationAt(one, goal);
    if (by !== null) return automated(search, goal, by, one);
  }
  return null;
}

/** Of equal candidates in different files, the first is in the narrower file. */
const isRival = (a: Candidate, b: Candidate): boolean =>
  a.input.path === b.input.path && (a.document !== b.document || a.path.join("\n") !== b.path.join("\n"));

function whyBarred({ input, tier }: Candidate, { isAtPlace }: Choice): string | null {
  if (input.locked !== null) return `is not made, because the file ${input.locked}`;
  return tier === "base" && !isAtPlace ? "changes a base that other environments may use" : null;
}
