// The risk catalogue grows. A newly known risk must not match a more lenient rule, or take a change out of a freeze.

import type { Question } from "../../core/policy/policy.ts";

/** The question as it was before the catalogue knew its risks, or null if that is the same. Ask both. */
export function withoutCataloguedRisks(question: Question): Question | null {
  const { cataloguedRisks: catalogued = [] } = question;
  if (catalogued.length === 0) return null;
  return { ...question, risks: question.risks.filter((risk) => !catalogued.includes(risk)) };
}
