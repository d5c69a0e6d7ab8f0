// Computes what a change of the configuration makes easier or harder, with the questions that `policy why` asks.

import { comparePolicies } from "../approvals/compare/compare.ts";
import type { Ask } from "../approvals/compare/comparison.ts";
import { describeComparison } from "../approvals/compare/describe.ts";
import { policyVerbs } from "../commands/index.ts";
import type { Config } from "../core/config/config.ts";
import type { PolicyEffects } from "../core/policy/policy-effects.ts";
import { sqlTraits } from "../core/records/sql.ts";
import { simulateQuestion } from "../dispatch/plan/simulate.ts";

export async function policyEffects(before: Config, after: Config): Promise<PolicyEffects> {
  const configs = [before, after] as const;
  // A system that is added or removed has nothing to be compared with.
  const verbs = [...policyVerbs.values()].filter(
    ({ system }) =>
      system === undefined || configs.every(({ file }) => (system === sqlTraits.system ? "databases" : system) in file),
  );
  return describeComparison(configs, await comparePolicies(configs, verbs, ask));
}

const ask: Ask = ({ access, clusters, databases }, given) => {
  const environmentOf = (cluster: string) => clusters.find(({ name }) => name === cluster)?.environment ?? "";
  const input = { ...given, args: {}, risks: [], dryRun: false, now: 0, beneficiary: null };
  return simulateQuestion({ verbs: policyVerbs, access, environmentOf, databases }, input);
};
