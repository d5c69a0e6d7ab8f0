// Lowers the risks about a workload's owner for a restart, since no owner reverts a field that it does not set.

import { isRestartField, lastRestartTime } from "../../changes/drafts/restart.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { RiskFact, RiskKind } from "../../core/policy/risk.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { objectChanges, type Plan } from "../../core/records/plan.ts";
import { isRefusal } from "../../core/refusal.ts";
import { fieldDifferences } from "../../kubernetes/diff.ts";
import { changeSides } from "../../kubernetes/omitted-zeros.ts";
import { listDeployedFields } from "../../kubernetes/ownership.ts";

const sentences: Readonly<Partial<Record<RiskKind, string>>> = {
  "gitops-owns": "A GitOps app owns it. A restart changes nothing that is in Git.",
  "helm-owns": "Helm owns it. A restart changes nothing that its chart sets.",
  "kubectl-owns": "It has an applied manifest. A restart changes nothing that is in it.",
};

/** Rules and digests read only the kind of these risks, and that stays. */
export async function lowerHarmlessRestarts(clusters: Clusters, plan: Plan): Promise<Plan> {
  const owned = new Set(plan.risks.filter(({ kind }) => kind in sentences).map(({ object }) => object));
  const passing = new Set<string>();
  for (const change of objectChanges(plan.changes)) {
    const name = fullName(change.object);
    if (owned.has(name) && isOnlyRestart(change) && (await leavesOwnerAlone(clusters, change))) passing.add(name);
  }
  if (passing.size === 0) return plan;

  const risks = plan.risks.map((risk): RiskFact => {
    const says = passing.has(risk.object) ? sentences[risk.kind] : undefined;
    return says === undefined ? risk : { ...risk, level: "low", says };
  });
  return { ...plan, risks };
}

function isOnlyRestart(change: PreviewedChange): boolean {
  if (change.operation !== "update") return false;

  const { before, after } = changeSides(change);
  const fields = fieldDifferences(before, after);
  return fields.length > 0 && fields.every(isRestartField);
}

/** A manifest may hold the time of a restart too. Its owner then puts that back. */
async function leavesOwnerAlone(clusters: Clusters, { object: ref }: PreviewedChange): Promise<boolean> {
  const live = await clusters.get(ref.cluster)?.read(ref);
  if (!live || isRefusal(live)) return false;
  return listDeployedFields(live).every((object) => lastRestartTime({ ref, object }) === "");
}
