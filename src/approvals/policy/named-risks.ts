// Says which risks of a question a rule must name to permit it, or to replace a rule about them.

import type { Match } from "../../core/policy/match.ts";
import type { Question, Rule } from "../../core/policy/policy.ts";
import { namedRisks, type RiskKind } from "../../core/policy/risk.ts";

export const listsRisk = ({ risks, newRisks = [] }: Match, kind: RiskKind): boolean =>
  risks.includes(kind) || newRisks.includes(kind);

/** Only a rule that lists all of these permits the question. */
export function risksToName(question: Question): readonly RiskKind[] {
  const risks = namedRisks.filter((kind) => question.risks.includes(kind));
  return dropsOwnFinalizers(question) ? risks.filter((kind) => kind !== "finalizer-removal") : risks;
}

/** A patch asks for the removal itself, even where Git or Helm carries it out. */
export function dropsOwnFinalizers({ verb, onlyOwnFinalizers }: Pick<Question, "verb" | "onlyOwnFinalizers">): boolean {
  return onlyOwnFinalizers === true && verb !== "patch";
}

/** An expression that reads the risks may be about this one. */
export function isAboutFinalizers({ match }: Rule): boolean {
  if (match.newRisksExcept?.includes("finalizer-removal") === false) return true;
  return listsRisk(match, "finalizer-removal") || /\brisks\b/.test(match.if?.expression ?? "");
}
