// Decides one verb of one person in one cluster under two policies, for each set of objects that their rules tell apart.

import type { Policy, Question, Rule } from "../../core/policy/policy.ts";
import { matchesAnyWildcard } from "../../core/text/glob.ts";
import { isNameOrPrefix, type Verb } from "./conditions.ts";
import { type anyObject, type Filter, listValues, toFilters, withValue } from "./objects.ts";
import { compareOutcomes, type Difference, decideOutcome } from "./outcome.ts";
import { both, type Pair } from "./pair.ts";

type SampleObject = ReturnType<typeof anyObject>;

export interface ObjectsEffect extends Difference {
  /** An object must pass all of them. */
  readonly filters: readonly Filter[];
  /** The rules with undecided conditions that may apply. The effect holds where none does. */
  readonly unless: readonly string[];
}

export interface Case {
  readonly verb: Verb;
  readonly policies: Pair<Policy>;
  readonly ask: (object: SampleObject, side: 0 | 1) => Question;
  /** Whether these rules could decide differently. */
  readonly mayDiffer: (rules: Pair<readonly Rule[]>) => boolean;
  readonly isUndecided: (rule: Rule) => boolean;
  readonly onUndecided: (rule: Rule) => void;
  /** Counts work, and returns false once there has been too much. */
  readonly spend: (steps: number) => boolean;
}

/** What the engine takes to match one rule, where looking a rule up takes one step. */
export const stepsPerMatch = 50;

export function compareObjects(
  asked: Case,
  rules: Pair<readonly Rule[]>,
  { object, fields: [field, ...fields] }: { readonly object: SampleObject; readonly fields: readonly string[] },
): readonly ObjectsEffect[] {
  if (!asked.spend(rules[0].length + rules[1].length) || !asked.mayDiffer(rules)) return [];
  if (field === undefined) return decideBoth(asked, rules, object);
  const values = listValues(field, asked.verb, rules.flat());
  const found = values.flatMap((value) => {
    if (!asked.spend(rules[0].length + rules[1].length)) return [];
    const mayApply = ({ match: { namespaces } }: Rule) =>
      namespaces.length === 0 || matchesAnyWildcard(namespaces, value) || !namespaces.every(isNameOrPrefix);
    const left = field === "namespace" ? both(rules, (all) => all.filter(mayApply)) : rules;
    const effects = compareObjects(asked, left, { object: withValue(object, field, value), fields });
    return effects.map((effect) => ({ value, effect }));
  });
  const alike = Map.groupBy(found, ({ effect }) => JSON.stringify({ ...effect, unless: [] }));
  return [...alike.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const effect = { ...first.effect, unless: [...new Set([first, ...others].flatMap((one) => one.effect.unless))] };
    const chosen = new Set([first, ...others].map(({ value }) => value));
    if (chosen.size === values.length) return [effect];
    return toFilters(field, chosen, values).map((filter) => ({ ...effect, filters: [filter, ...effect.filters] }));
  });
}

function decideBoth(asked: Case, rules: Pair<readonly Rule[]>, object: SampleObject): readonly ObjectsEffect[] {
  const undecided = rules.flat().filter(asked.isUndecided);
  undecided.forEach(asked.onUndecided);
  const decided = both(rules, (all) => all.filter((rule) => !asked.isUndecided(rule)));
  const decisions = 2 + decided.flat().filter(({ limits }) => limits !== undefined).length;
  if (!asked.spend(stepsPerMatch * decisions * (decided.flat().length + 2))) return [];
  const difference = compareOutcomes(
    both(asked.policies, (policy, side) =>
      decideOutcome({ ...policy, rules: decided[side], freezes: [] }, asked.ask(object, side)),
    ),
  );
  return difference === null ? [] : [{ ...difference, filters: [], unless: undecided.map(({ name }) => name) }];
}
