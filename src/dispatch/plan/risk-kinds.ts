// Turns a plan's risk facts into the kinds of risk that rules can ask about.

import type { Question } from "../../core/policy/policy.ts";
import type { RiskFact } from "../../core/policy/risk.ts";

export type RiskFields = Pick<Question, "risks" | "newRisks" | "cataloguedRisks" | "onlyOwnFinalizers">;

export function riskFields(risks: readonly RiskFact[]): RiskFields {
  const known = new Set(risks.filter((risk) => risk.catalogued !== true).map((risk) => risk.kind));
  const all = [...new Set(risks.map((risk) => risk.kind))];
  const catalogued = all.filter((kind) => !known.has(kind));
  const newKinds = all.filter((kind) =>
    risks.some((risk) => risk.kind === kind && (risk.isKnown !== true || risk.countsAsNew)),
  );
  return {
    risks: all,
    ...(newKinds.length === all.length ? {} : { newRisks: newKinds }),
    ...(catalogued.length === 0 ? {} : { cataloguedRisks: catalogued }),
    ...finalizerFields(risks),
  };
}

/** It is false rather than absent, so that it overwrites the value of a question about fewer objects. */
function finalizerFields(risks: readonly RiskFact[]): Pick<Question, "onlyOwnFinalizers"> {
  const removals = risks.filter(({ kind }) => kind === "finalizer-removal");
  if (removals.length === 0) return {};
  return { onlyOwnFinalizers: removals.every(({ isOwnFinalizer }) => isOwnFinalizer === true) };
}
