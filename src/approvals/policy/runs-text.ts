// Adapts the rules to a verb that runs text, such as `exec`: only a rule that names it permits it, and all others restrict.

import { isPluginChange } from "../../core/config/plugins.ts";
import { getOwn } from "../../core/get-own.ts";
import type { Match } from "../../core/policy/match.ts";
import { checkPodCommandsOpen, execVerb } from "../../core/policy/pod-commands.ts";
import type { Policy, Question } from "../../core/policy/policy.ts";
import { addsOrRemovesRelease } from "../../core/records/helm.ts";
import { recordingVerb } from "../../core/records/recording.ts";
import { sqlTraits, sqlVerb } from "../../core/records/sql.ts";
import type { RunsText } from "../../core/verbs/verb-traits.ts";
import { getQuestions } from "./implied.ts";
import type { MatchResult } from "./match.ts";
import { listsRisk, risksToName } from "./named-risks.ts";

export const findRunsText = ({ verbs }: Pick<Policy, "verbs">, verb: string): RunsText | undefined =>
  getOwn(verbs, verb)?.runsText;

/**
 * The bot can't tell what such a text or a plugin's change does, or what a recording shows. So only a rule that lists the
 * verb permits it. The same holds for adding or removing a whole Helm release.
 */
export const mustBeNamed = (policy: Policy, { verb, verbKind }: Pick<Question, "verb" | "verbKind">): boolean =>
  findRunsText(policy, verb) !== undefined ||
  isPluginChange(verb, verbKind) ||
  verb === recordingVerb ||
  addsOrRemovesRelease(verb);

/** Either sign is enough. A question without places only asks whether the person may ever use the verb. */
export const isFreeText = ({ namedBy, risk }: RunsText, { args, risks, places }: Question): boolean =>
  risks.includes(risk) || (places.length > 0 && !args[namedBy]);

/** The word that a rule lacks to permit the question, or null. No wildcard or expression stands in for it. */
export function findUnnamed(policy: Policy, match: Match, question: Question): string | null {
  const risk = risksToName(question).find((kind) => !listsRisk(match, kind));
  if (risk !== undefined && question.verbKind === "change") return `risks: ${risk}`;
  if (!mustBeNamed(policy, question)) return null;
  if (!match.verbs.includes(question.verb)) return `verbs: ${question.verb}`;
  const text = findRunsText(policy, question.verb);
  if (text === undefined || !isFreeText(text, question)) return null;
  if (question.verb === sqlVerb) return match.sql === undefined ? "sql: KIND" : null;
  return listsRisk(match, text.risk) ? null : `risks: ${text.risk}`;
}

/** Free text may be the same as any named one, so what denies a name denies free text too. */
export function withAnyName(policy: Policy, match: Match, question: Question): Match {
  const text = findRunsText(policy, question.verb);
  const isOnDatabases = match.databases !== undefined || match.system?.includes(sqlTraits.system) === true;
  const isOnVerb = match.verbs.includes(question.verb) || (question.verb === sqlVerb && isOnDatabases);
  if (text === undefined || !isFreeText(text, question) || !isOnVerb) return match;
  const { [text.namedBy]: _, ...args } = match.args;
  return { ...match, args };
}

/** Pods and Jobs have generated names. So a rule that matches the workload above them matches them too. */
export function withPodsOfWorkload(matched: MatchResult, { places }: Question): MatchResult {
  const indexesWithout = (...kinds: readonly string[]) =>
    places.flatMap(({ kind, operation }, at) => (kinds.includes(kind) || operation === "create" ? [] : [at]));
  const aboveJobs = indexesWithout("pod", "job.batch");
  const workloads = aboveJobs.length > 0 ? aboveJobs : indexesWithout("pod");
  if (workloads.length === 0 || !workloads.every((at) => matched.surely.has(at))) return matched;
  const all = new Set(places.keys());
  return { ...matched, places: all, surely: all, possibly: all };
}

/** Returns why no rule can permit it, or null. A question with `step` is a step of a runbook or a schedule. */
export function findTextBar(policy: Policy, question: Question): string | null {
  const text = findRunsText(policy, question.verb);
  if (text === undefined) return null;
  const { verb, args, places, who } = question;
  const isFree = isFreeText(text, question);
  if (isFree && (who.agent !== undefined || args.runbook !== undefined || "step" in question))
    return `Agents, runbooks and schedules can use “${verb}” only with a name from the configuration.`;
  if (verb === sqlVerb && places.some(({ sql }) => sql === undefined)) return "The kind of this SQL is not known.";
  if (verb !== execVerb) return null;
  const { podCommands = {} } = policy;
  const clusters = places.map(({ cluster }) => cluster).filter((name) => name !== "");
  const names = clusters.length > 0 || Object.keys(podCommands).length > 0 ? clusters : ["every cluster"];
  const [closed] = names.flatMap(
    (name) =>
      checkPodCommandsOpen({ name, podCommands: getOwn(podCommands, name) }, { isFree, image: args.image }) ?? [],
  );
  return closed === undefined ? null : `${closed.message} ${closed.hint}`;
}

/** Free text in a container can print its logs and its Secrets. The name `*` is matched only by rules on all Secrets. */
export function readsOfFreeText(policy: Policy, question: Question): readonly Question[] {
  const text = findRunsText(policy, question.verb);
  const [first] = question.places;
  if (text === undefined || !isFreeText(text, question) || first === undefined || first.system !== undefined) return [];
  const { target = "" } = question.args;
  const logs = { verb: "logs", args: { target }, places: question.places };
  const secrets = getQuestions({ ...first, kind: "secret", name: "*" }, ["secrets"]);
  return [logs, ...secrets].map((read) => ({ ...question, ...read, verbKind: "read" }));
}
