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
import { loaderRisks } from "../../kubernetes/env/risks.ts";
import { expansionRisks } from "../../kubernetes/large-expansion.ts";
import { withForecastRisks } from "./risks.ts";
import { newSecretUseRisks } from "./secret-uses.ts";

export function withEffectRisks(plan: Plan, { name, intent }: Pick<AnyAction, "name" | "intent">): Plan {
  const risks = allObjectChanges(plan.changes).flatMap((change) => {
    const verbs = furtherEffects(change, { verbs: [name], intent, text: "" }).map(({ verb }) => verb);
    // `set env` finds the uses in its own edit, for which it knows the keys of `envFrom`.
    const isOwnEdit = name === "set env" && change.before !== null;
    // A rollback brings back the uses that were approved before, and a run has those of what it copies.
    const secrets = isOwnEdit || intent === "rollback" || intent === "run" ? [] : newSecretUseRisks(change);
    return [...secrets, ...[...new Set(verbs)].flatMap((verb) => risksOfVerb(verb, change))];
  });
  return risks.length === 0 ? plan : { ...plan, risks: withForecastRisks(plan.risks, risks) };
}

function risksOfVerb(verb: string, change: PreviewedChange): readonly RiskFact[] {
  switch (verb) {
    case "set env":
      // All code of a new workload is new, whatever its variables.
      return change.before === null ? [] : loaderRisks(listEnvChanges(change), fullName(change.object));
    case "expand":
      return expansionRisks(change.object, sizeOf(change.before), sizeOf(change.after));
    default:
      return [];
  }
}

const sizeOf = (claim: Kube<V1PersistentVolumeClaim> | null): string =>
  textAt(claim, "spec", "resources", "requests", "storage");
