// Leaves each sentence of a list of risks once, however many objects it is about.

import type { RiskFact } from "../../core/policy/risk.ts";
import { formatList } from "../../core/text/format-list.ts";

const maxNamed = 10;

const sentencesOf = ({ says }: RiskFact): readonly string[] => says.split(/(?<=\.) (?=[A-Z])/);

/** A sentence stays with the first risk of its kind that has it. A risk that has no other sentence is dropped. */
export function withoutRepeats(risks: readonly RiskFact[]): readonly RiskFact[] {
  const uses = risks.flatMap((risk) => sentencesOf(risk).map((sentence) => ({ risk, sentence })));
  const kept = new Map<RiskFact, string[]>();

  for (const equal of Map.groupBy(uses, ({ risk, sentence }) => `${risk.kind} ${sentence}`).values()) {
    const [first] = equal;
    if (first === undefined) continue;
    const objects = equal.map(({ risk }) => risk.object);
    kept.set(first.risk, [...(kept.get(first.risk) ?? []), withObjects(first.sentence, objects)]);
  }

  return [...kept].map(([risk, sentences]) => ({ ...risk, says: sentences.join(" ") }));
}

function withObjects(sentence: string, objects: readonly string[]): string {
  const names = [...new Set(objects)].filter((name) => name !== "");
  if (names.length < 2) return sentence;
  return `${sentence} (${names.length} objects: ${formatList(names, maxNamed)})`;
}
