// Rewrites a question about Argo Rollouts as one about Deployments, so that a rule about Deployments restricts both.

import type { Match } from "../../core/policy/match.ts";
import type { Question } from "../../core/policy/policy.ts";

const [rolloutKind, deploymentKind] = ["rollout.argoproj.io", "deployment.apps"];

/** Returns null if it has no Rollout, if the rule does not distinguish kinds, or if the rule names Rollouts explicitly. */
export function asDeployments(match: Match, question: Question): Question | null {
  const { args, places } = question;
  if (!places.some(({ kind }) => kind === rolloutKind)) return null;
  const words = [
    ...match.kinds,
    ...(match.args.target ?? []),
    ...(match.if === undefined ? [] : [match.if.expression]),
  ];
  if (words.length === 0 || words.some((word) => /rollouts?\.argoproj\.io/.test(word))) return null;
  const target = args.target?.replace("/rollouts.argoproj.io/", "/deployments.apps/");
  return {
    ...question,
    args: target === undefined ? args : { ...args, target },
    places: places.map((place) => (place.kind === rolloutKind ? { ...place, kind: deploymentKind } : place)),
  };
}
