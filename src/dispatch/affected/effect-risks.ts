// Gives a plan the risks of the verbs that would make the same difference, such as `loads-code` for a manifest's variable.

import type { V1PersistentVolumeClaim } from "@kubernetes/client-node";
import { furtherEffects } from "../../changes/exceptions.ts";
import { type Kube, textAt } from "../../core/kube/fields.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { RiskFact } from "../../core/policy/risk.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { allObjectChanges, type Plan } from "../../core/records/plan.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import { listEnvChanges } from "../../kubernetes/env/changes.ts";
import { envRisks } from "../../kubernetes/env/risks.ts";
import { expansionRisks } from "../../kubernetes/large-expansion.ts";
import { withForecastRisks } from "./risks.ts";

export function withEffectRisks(plan: Plan, { name, intent }: Pick<AnyAction, "name" | "intent">): Plan {
  const risks = allObjectChanges(plan.changes).flatMap((change) => {
    const verbs = furtherEffects(change, { verbs: [name], intent, text: "" }).map(({ verb }) => verb);
    return [...new Set(verbs)].flatMap((verb) => risksOfVerb(verb, change));
  });
  return risks.length === 0 ? plan : { ...plan, risks: withForecastRisks(plan.risks, risks) };
}

function risksOfVerb(verb: string, change: PreviewedChange): readonly RiskFact[] {
  switch (verb) {
    case "set env":
      return envRisks(listEnvChanges(change), new Map(), fullName(change.object));
    case "expand":
      return expansionRisks(change.object, sizeOf(change.before), sizeOf(change.after));
    default:
      return [];
  }
}

const sizeOf = (claim: Kube<V1PersistentVolumeClaim> | null): string =>
  textAt(claim, "spec", "resources", "requests", "storage");
