// Checks that a rule about image health names the verbs that set images, their destination, and a known environment.
import type { PolicyFacts, PolicyProblem } from "../../core/config/config.ts";
import type { Rule } from "../../core/policy/policy.ts";
import { promotionVerb } from "../../core/verbs/verb-names.ts";
import { healthChecks } from "../policy/match-health.ts";

const imageVerbs = [promotionVerb, "set image"];

export function healthProblems({ name, match }: Rule, index: number, facts: PolicyFacts): readonly PolicyProblem[] {
  const known = [...new Set(facts.clusters.map(({ environment }) => environment))];
  const isAboutImages = match.verbs.length > 0 && match.verbs.every((verb) => imageVerbs.includes(verb));
  return healthChecks(match).flatMap(({ key, in: environment, forMs }) =>
    [
      ...(isAboutImages ? [] : [`asks about new images. Write “verbs: [${imageVerbs.join(", ")}]”, or one of them`]),
      ...(match.environments.length + match.clusters.length > 0
        ? []
        : [`would also hold in ${environment} itself. Name the destination under “environments”`]),
      ...(known.includes(environment)
        ? []
        : [`names the unknown environment “${environment}”. Write one of ${known.join(", ")}`]),
      ...(forMs > 0 ? [] : ["asks for no time at all. Write at least “for: 1s”"]),
    ].map((message) => ({ path: ["policy", "rules", index, "when", key], message: `Rule “${name}” ${message}` })),
  );
}
