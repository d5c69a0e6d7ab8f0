// Compares two policies: asks the engine about each verb, person and cluster that a change may reach.

import type { Config } from "../../core/config/config.ts";
import type { Rule } from "../../core/policy/policy.ts";
import { rulesForPerson } from "./candidates.ts";
import { stepsPerMatch } from "./compare-objects.ts";
import { compareVerb } from "./compare-verb.ts";
import { type Ask, type Comparison, noteUndecided } from "./comparison.ts";
import { undecidedKeys, type Verb } from "./conditions.ts";
import { both, type Pair } from "./pair.ts";
import { listRequesters, type Requester } from "./requesters.ts";

/** Work is counted and not timed, so that every replica shows the same. */
const maxMatches = 200_000;

export async function comparePolicies(configs: Pair<Config>, verbs: readonly Verb[], ask: Ask): Promise<Comparison> {
  let steps = maxMatches * stepsPerMatch;
  const spend = (more: number): boolean => {
    steps -= more;
    return steps >= 0;
  };
  // A rule that stays is the same object in both.
  const known = new Map(configs[0].policy.rules.map((rule) => [JSON.stringify(rule), rule]));
  const policies = both(configs, ({ policy }) => ({
    ...policy,
    rules: policy.rules.map((rule) => known.get(JSON.stringify(rule)) ?? rule),
  }));
  const [old, offered] = both(policies, ({ rules }) => new Set(rules));
  const changed = [...old, ...offered].filter((rule) => old.has(rule) !== offered.has(rule));
  const people = new Map<Requester, Pair<ReadonlyMap<Rule, boolean>>>();
  const size = policies.reduce((sum, { rules, groups }) => sum + rules.length + groups.length, 0);
  for (const requester of listRequesters(configs, changed)) {
    if (!spend(size * 2)) break;
    people.set(
      requester,
      both(policies, (policy, side) => rulesForPerson(policy, requester.who[side])),
    );
  }
  const result: Comparison = {
    requesters: [...people.keys()],
    changed,
    effects: [],
    undecidedRules: new Map(),
    undecidedVerbs: new Set(),
    skippedVerbs: [],
  };
  for (const rule of changed) noteUndecided(result, rule.name, undecidedKeys(rule.match));
  const named = new Set(changed.flatMap(({ match }) => match.verbs));
  const rank = ({ name, kind }: Verb) => [named.has(name), name === "delete", kind === "change", true].indexOf(true);
  for (const verb of verbs.toSorted((a, b) => rank(a) - rank(b))) {
    const effects = spend(0) ? await compareVerb({ configs, policies, ask, people, result, spend }, verb) : [];
    if (spend(0)) for (const effect of effects) result.effects.push(effect);
    else result.skippedVerbs.push(verb.name);
  }
  return result;
}
