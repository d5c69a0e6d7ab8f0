// Freezes that people set, as the policy's own: decided by the same code, beside those of the configuration.

import type { Match } from "../../core/policy/match.ts";
import type { Freeze, Policy, Question } from "../../core/policy/policy.ts";
import type { SetFreeze } from "../../core/records/freezes.ts";
import { windowPlaceWords } from "../../core/records/freezes.ts";
import { partsOf } from "../policy/implied.ts";
import { freezes } from "../policy/policy.ts";

export function asFreeze({ name, scope, from, until, reason, by, window }: SetFreeze): Freeze {
  const match: Match = {
    ...{ verbKinds: [], groups: [], names: [], labels: {}, risks: [], args: {} },
    ...scope,
  };
  const end = `${new Date(until).toISOString().slice(0, 16).replace("T", " ")} UTC`;
  return {
    name,
    match,
    window: { kind: "between", from, until },
    ...(window && { except: window.scope }),
    reason: `${window === undefined ? "" : `upgrade window for ${windowPlaceWords(window.scope)}: `}${reason} (frozen by ${by.name}, until ${end})`,
  };
}

/** The policy with them in it, under its own digest: a freeze of an hour is no change of the policy. */
export function withFreezes(policy: Policy, set: readonly SetFreeze[]): Policy {
  return set.length === 0 ? policy : { ...policy, freezes: [...policy.freezes, ...set.map(asFreeze)] };
}

/** The first freeze that stops this question now; a dry run is asked about as if it were meant. */
export function frozenBy(policy: Policy, question: Question): Freeze | null {
  // The steps of a schedule meet the freezes of their own time.
  const steps = question.steps?.filter(({ at }) => at === undefined) ?? [];
  const all = partsOf(policy, { ...question, steps, dryRun: false });
  return policy.freezes.find((freeze) => all.some((one) => freezes(freeze, one))) ?? null;
}
