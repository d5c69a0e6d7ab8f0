// Finds the rules that may apply to a verb, a person or a cluster, so that a comparison skips what no change reaches.

import { isPluginChange, namesPlugin } from "../../core/config/plugins.ts";
import type { Match } from "../../core/policy/match.ts";
import type { Policy, PolicyRequester, Question, Rule } from "../../core/policy/policy.ts";
import { addsOrRemovesRelease } from "../../core/records/helm.ts";
import { recordingVerb } from "../../core/records/recording.ts";
import { matchesAnyWildcard } from "../../core/text/glob.ts";
import { spellingKey } from "../../core/text/spelling.ts";
import { combineConditions } from "../policy/condition.ts";
import { expandQuestion } from "../policy/implied.ts";
import { matchesAgent } from "../policy/match-agent.ts";
import { matchName } from "../policy/match-name.ts";
import { peopleConditions, withVerifiedGroups } from "../policy/match-who.ts";
import { readsOfFreeText } from "../policy/runs-text.ts";
import { dependsOnContent, type Verb } from "./conditions.ts";

const fits = (patterns: readonly string[], value: string): boolean =>
  patterns.length === 0 || matchesAnyWildcard(patterns, value);

const mayName = (patterns: readonly string[], name: string): boolean =>
  patterns.length === 0 || matchName(patterns, name) !== "no";

const isForSystems = ({ system, databases, sql }: Match): boolean => (system ?? databases ?? sql) !== undefined;

/** Includes the rules for each verb that the questions count as. */
export function rulesForVerb(policy: Policy, verb: Verb, questions: readonly Question[]): readonly Rule[] {
  const parts = questions.flatMap((one) => [...expandQuestion(policy, one), ...readsOfFreeText(policy, one)]);
  const names = [...new Set([verb.name, ...parts.flatMap((part) => [part.verb, part.intent ?? part.verb])])];
  const kinds = [...new Set(parts.map(({ verbKind }) => verbKind))];
  const reachesSystems = (verb.system ?? verb.asks) !== undefined || dependsOnContent(verb);
  return policy.rules.filter(
    ({ match }) =>
      (reachesSystems || !isForSystems(match)) &&
      names.some((name) => fits(match.verbs, name)) &&
      kinds.some((kind) => fits(match.verbKinds, kind)),
  );
}

/** False only if the rule surely does not permit the verb. */
export function mayPermit({ effect, match }: Rule, verb: Verb): boolean {
  if (effect.kind === "deny") return false;
  if (verb.system !== undefined && !isForSystems(match) && !namesPlugin(match.verbs, verb.system)) return false;
  const mustBeNamed =
    verb.runsText !== undefined ||
    isPluginChange(verb.name, verb.kind) ||
    verb.name === recordingVerb ||
    addsOrRemovesRelease(verb.name);
  return !mustBeNamed || match.verbs.includes(verb.name);
}

export const appliesInCluster = (match: Match, cluster: Record<"name" | "environment", string>): boolean =>
  mayName(match.clusters, cluster.name) && mayName(match.environments, cluster.environment);

/** Maps each rule that may be about the person to whether it surely is. */
export function rulesForPerson({ rules }: Policy, who: PolicyRequester): ReadonlyMap<Rule, boolean> {
  const question = { verb: "", verbKind: "own", args: {}, who, places: [], risks: [], dryRun: false, now: 0 } as const;
  const possible = new Set([...who.groups, ...(who.unknownGroups ?? [])].map(spellingKey));
  return new Map(
    rules.flatMap((rule) => {
      if (rule.match.groups.length > 0 && !rule.match.groups.some((name) => possible.has(spellingKey(name)))) return [];
      const { onCall: _, beneficiary: __, ...match } = rule.match;
      if (who.agent === undefined && !matchesAgent(match, undefined)) return [];
      const holds = combineConditions(peopleConditions(match, withVerifiedGroups(match, question), false));
      return holds === "no" ? [] : [[rule, holds === "yes"] as const];
    }),
  );
}
