// Compares what two policies decide about one verb, for each person and cluster.

import { setImmediate } from "node:timers/promises";
import type { Rule } from "../../core/policy/policy.ts";
import { appliesInCluster, mayPermit, rulesForVerb } from "./candidates.ts";
import { type Case, compareObjects, type ObjectsEffect, stepsPerMatch } from "./compare-objects.ts";
import { type Context, type Effect, noteUndecided } from "./comparison.ts";
import { dependsOnContent, dependsOnPlan, undecidedKeys, type Verb } from "./conditions.ts";
import { anyObject, listFields, listValues, withValue } from "./objects.ts";
import { both, isSame, type Pair } from "./pair.ts";

const noCluster = { name: "", environment: "" };

export async function compareVerb(context: Context, verb: Verb): Promise<readonly Effect[]> {
  const effects: Effect[] = [];
  // People and clusters with the same rules get the same decisions.
  const cache = new Map<string, readonly ObjectsEffect[]>();
  for (const { asked, rules, key, requester, cluster } of listCases(context, verb)) {
    if (dependsOnContent(verb) || (cluster !== "" && rules.flat().some(({ match }) => dependsOnPlan(verb, match)))) {
      context.result.undecidedVerbs.add(verb.name);
      continue;
    }
    if (!cache.has(key)) {
      // Slack's requests must be acknowledged meanwhile.
      await setImmediate();
      const fields = cluster === "" ? [] : listFields(verb, rules.flat());
      cache.set(key, compareObjects(asked, rules, { object: anyObject(verb), fields }));
    }
    const found = cache.get(key) ?? [];
    context.spend(stepsPerMatch * (1 + 2 * found.length));
    for (const effect of found) effects.push({ ...effect, verb: verb.name, requester, cluster });
  }
  return effects;
}

/** Yields each person and cluster whose rules for the verb may decide differently. */
function* listCases(context: Context, verb: Verb) {
  const { configs, policies, result, spend } = context;
  const { ofVerb, hasPlace, keysOf } = findRules(context, verb);
  const isUndecided = (rule: Rule) => keysOf(rule).length > 0;
  const onUndecided = (rule: Rule) => noteUndecided(result, rule.name, keysOf(rule));
  const areAgentsSame = isSame(both(policies, ({ agents }) => agents));
  for (const cluster of hasPlace ? listClusters(context) : [[noCluster, noCluster] as const]) {
    const ofCluster = both(
      ofVerb,
      (all, side) =>
        new Set(all.filter(({ match }) => dependsOnContent(verb) || appliesInCluster(match, cluster[side]))),
    );
    if (!spend(ofVerb[0].length + ofVerb[1].length)) return;
    for (const [requester, ofPerson] of context.people) {
      if (!spend(10 + ofPerson[0].size)) return;
      const rules = both(ofPerson, (own, side) => [...own.keys()].filter((rule) => ofCluster[side].has(rule)));
      // A condition may read the groups or the environment.
      const isMoved =
        cluster[0].environment !== cluster[1].environment ||
        !isSame(both(requester.who, ({ groups }) => groups.toSorted()));
      const isAgent = requester.variant === "agent";
      const stays = (rule: Rule) =>
        ofCluster[1].has(rule) && ofPerson[0].get(rule) === ofPerson[1].get(rule) && !(isMoved && isUndecided(rule));
      const mayDiffer: Case["mayDiffer"] = (some) =>
        some.some((all, side) => all.some((rule) => ofPerson[side]?.get(rule) && mayPermit(rule, verb))) &&
        (some[0].length !== some[1].length || !some[0].every(stays) || (isAgent && !areAgentsSame));
      if (!mayDiffer(rules)) continue;
      const ask: Case["ask"] = (object, side) => {
        const places = [{ ...object, cluster: cluster[side].name, environment: cluster[side].environment }];
        return context.ask(configs[side], { verb: verb.name, who: requester.who[side], places });
      };
      const matched = both(rules, (all, side) => all.map((rule) => [rule.name, ofPerson[side].get(rule)]));
      const asked = { verb, policies, ask, mayDiffer, isUndecided, onUndecided, spend };
      yield { asked, rules, key: JSON.stringify([isAgent, isMoved, matched]), requester, cluster: cluster[0].name };
    }
  }
}

function findRules({ configs, policies, ask }: Context, verb: Verb) {
  const who = { userId: "", groups: [], assurance: "none" } as const;
  const samples = listValues("kind", verb, []).map((kind) => {
    const place = { ...withValue(anyObject(verb), "kind", kind), cluster: "any", environment: "" };
    return ask(configs[0], { verb: verb.name, who, places: [place] });
  });
  const keys = new Map<Rule, readonly string[]>();
  return {
    ofVerb: both(policies, (policy) => rulesForVerb(policy, verb, samples)),
    hasPlace: samples.some(({ places }) => places.length > 0),
    keysOf(rule: Rule): readonly string[] {
      if (!keys.has(rule)) keys.set(rule, undecidedKeys(rule.match, verb));
      return keys.get(rule) ?? [];
    },
  };
}

/** A cluster that is added or removed has nothing to be compared with. */
function listClusters({ configs: [before, after] }: Context): readonly Pair<typeof noCluster>[] {
  const offered = new Map(after.clusters.map((cluster) => [cluster.name, cluster]));
  return before.clusters.flatMap((cluster) => {
    const other = offered.get(cluster.name);
    return other === undefined ? [] : [[cluster, other] as const];
  });
}
