// Adds scale-down risks to a runbook's `scale` step when today's replicas say nothing about its effect.
// That is so if an earlier step changes them, or if they already have the wanted value.
import { numberAt } from "../../core/json/json.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { RiskFact } from "../../core/policy/risk.ts";
import { objectChanges, type Plan } from "../../core/records/plan.ts";

export const setsReplicas = ({ verb }: Pick<Plan, "verb">): boolean => verb === "scale" || verb === "resize";

/** Adds the risks that the step has if the workload is larger when the step runs. */
export function withUnknownSize(plan: Plan, touched: ReadonlyMap<string, unknown>): Plan {
  const [change] = objectChanges(plan.changes);
  // An upgrade may list no object, since the release has these replicas today.
  const scaled = change?.object ?? (plan.typedAs && plan.typedObjects?.[0]?.object);
  if (!setsReplicas(plan) || scaled === undefined) return plan;
  const inRelease = plan.typedAs?.places[0]?.replicas;
  const [from = 0, to = 0] =
    change === undefined
      ? [inRelease?.before, inRelease?.after]
      : [change.before, change.after].map((state) => numberAt(state, 0, "spec", "replicas"));
  const object = fullName(scaled);
  if (from > to || (from < to && !touched.has(object))) return plan;
  const scaleDownRisk: RiskFact = { kind: "scale-down", level: "low", says: `${object} may lose replicas.`, object };
  const scaleToZeroRisk: RiskFact = {
    kind: "scale-to-zero",
    level: "high",
    says: `${object} goes to 0: nothing is left running.`,
    object,
  };
  return { ...plan, risks: [...plan.risks, scaleDownRisk, ...(to === 0 ? [scaleToZeroRisk] : [])] };
}
