// Says which objects of a manifest have the risk that a rule denies. The title of a large manifest names only a few.

import { fullName } from "../../core/kube/kube.ts";
import type { Policy } from "../../core/policy/policy.ts";
import { objectChanges, type Plan } from "../../core/records/plan.ts";
import type { Denial } from "./denied.ts";

const maxRisks = 5;

export function withDeniedRisks(policy: Policy, denial: Denial, plan: Plan): Denial {
  const match = policy.rules.find(({ name }) => name === denial.rule)?.match;
  const shown = objectChanges(plan.changes).filter(({ isHidden }) => isHidden !== true);
  if (match === undefined || plan.isManifest !== true || shown.length < 2) return denial;

  const names = new Set(shown.map(({ object }) => fullName(object)));
  const risks = plan.risks.filter(({ kind, object }) => match.risks.includes(kind) && names.has(object));
  return { ...denial, reason: [denial.reason, ...risks.slice(0, maxRisks).map(({ says }) => says)].join("\n") };
}
