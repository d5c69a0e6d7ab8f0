// Prepares a plan's risks for people: the harms that lead a card, and one line for all deletions that it lists anyway.

import { memoizeWeak } from "../../core/async/memoize.ts";
import { fullName, isEviction, type ObjectRef, resourceName } from "../../core/kube/kube.ts";
import type { RiskFact } from "../../core/policy/risk.ts";
import { objectChanges, type Plan } from "../../core/records/plan.ts";

/** Objects that the plan itself deletes are only counted, since its changes name each. */
export const shownRisks = memoizeWeak((plan: Plan): readonly RiskFact[] => {
  const { changes } = plan;
  const risks = withOneSize(plan);
  const deleted = new Map(
    objectChanges(changes)
      .filter(({ operation, call }) => operation === "delete" && !isEviction(call))
      .map(({ object }) => [fullName(object), object]),
  );
  const isListed = ({ kind, object, catalogued }: RiskFact): boolean =>
    kind === "deletion" && catalogued !== true && deleted.has(object);

  const alike = Map.groupBy(risks, (risk) => (isListed(risk) ? `${risk.level} ${risk.ofSeveral}` : risk));
  return [...alike.values()].flatMap((group) => {
    const [first] = group;
    if (first === undefined || group.length === 1) return group;

    const objects = [...new Set(group.flatMap(({ object }) => deleted.get(object) ?? []))];
    if (objects.length === 1) return group;
    return { ...first, object: "", says: `This deletes ${countObjects(objects)}. ${first.ofSeveral ?? ""}`.trim() };
  });
});

/** The restarts of a release are counted in a second risk, which would contradict the first. The card names them anyway. */
function withOneSize({ risks, applied }: Plan): readonly RiskFact[] {
  if (applied === undefined) return risks;
  const first = risks.find(({ kind }) => kind === "large-change");
  return risks.filter((risk) => risk.kind !== "large-change" || risk === first);
}

function countObjects(objects: readonly ObjectRef[]): string {
  const isOneKind = new Set(objects.map(resourceName)).size === 1;
  return `${objects.length} ${isOneKind ? objects[0]?.kind.resource : "objects"}`;
}

interface SplitRisks {
  /** Every high risk, and each medium one that the forecast found. They come before who asks and why. */
  readonly harms: readonly RiskFact[];
  readonly others: readonly RiskFact[];
}

/** Risks of one kind and level share a line, so they stay together. */
export function splitHarms(risks: readonly RiskFact[]): SplitRisks {
  const forecast = new Set(risks.filter((risk) => risk.isIndirect && risk.level === "medium").map(({ kind }) => kind));
  const isHarm = ({ kind, level }: RiskFact): boolean => level === "high" || (level === "medium" && forecast.has(kind));
  return { harms: risks.filter(isHarm), others: risks.filter((risk) => !isHarm(risk)) };
}
