// Checks whether a plan exceeds a rule's limits on replicas, objects, namespaces, deletions or rows.
import type { Because, Limits, Place, Rule } from "../../core/policy/policy.ts";
import { counted } from "../../core/text/plural.ts";
import { planNumbers } from "./plan-numbers.ts";

export interface LimitCheck {
  readonly because: readonly Because[];
  /** "40 replicas; rule payments-scale allows at most 20."; null within all of them. */
  readonly exceeded: string | null;
}

const noLimits: LimitCheck = { because: [], exceeded: null };
const uncounted = "Its rows have no bound, or can't all be counted";

/** `places` are those that the rule matches. Before planning there are no numbers, so only the limit is shown. */
export function checkLimits(rule: Rule, places: readonly Place[]): LimitCheck {
  if (rule.limits === undefined || places.length === 0) return noLimits;
  const isPlanned = places.every((place) => place.name !== "" && place.operation !== undefined);
  const total = planNumbers(places);
  const numbers: Readonly<Record<keyof Limits, number>> = {
    replicas: total.maxReplicas,
    objects: total.objects,
    namespaces: total.namespaces,
    deletions: total.deletions,
    rows: total.rows,
  };
  const limits = Object.entries(rule.limits) as readonly (readonly [keyof Limits, number])[];
  const exceededLimit = limits.find(([name, max]) => numbers[name] > max);
  const because = limits.map(([name, max]): Because => {
    const isKnown = (isPlanned || name === "rows") && numbers[name] !== Infinity;
    const actual = isKnown ? `${numbers[name]}; ` : "";
    return {
      rule: rule.name,
      message: `limit on ${name}: ${actual}at most ${max}`,
      holds: numbers[name] <= max,
      of: [],
    };
  });
  if (exceededLimit === undefined) return { because, exceeded: null };
  const [name, max] = exceededLimit;
  const amount = numbers[name] === Infinity ? uncounted : counted(numbers[name], name.replace(/s$/, ""), name);
  return { because, exceeded: `${amount}; rule ${rule.name} allows at most ${max}.` };
}
