// Keeps the digest of a request that 0.3.0 or an earlier release stored with a risk that is no longer in a digest.

import { fullName } from "../../core/kube/kube.ts";
import type { RiskFact, RiskKind } from "../../core/policy/risk.ts";
import { type Draft, objectChanges } from "../../core/records/plan.ts";
import { generatedKinds } from "../../kubernetes/ownership.ts";

/** A patch had these among its own risks. They are the forecast's. */
const forecastKinds: readonly RiskKind[] = [
  "deletion",
  "data-loss",
  "large-expansion",
  "loads-code",
  "no-nodes-left",
  "scale-to-zero",
  "secret-reference",
];

/** Its approvers saw at least the risks that there are, so their votes hold. */
export function withInheritedRisks(draft: Draft, approvedRisks: readonly RiskFact[] = []): Draft {
  const generated = objectChanges(draft.changes)
    .filter(({ object }) => generatedKinds.includes(object.kind.kind))
    .map(({ object }) => fullName(object));

  // Those releases took a pod with an app's labels for the app's own.
  const isOfOwner = ({ kind, object }: RiskFact): boolean =>
    (kind === "gitops-owns" || kind === "helm-owns") && generated.includes(object);
  const isOfPatch = ({ kind, catalogued, isIndirect }: RiskFact): boolean =>
    draft.affected !== undefined && catalogued === true && isIndirect !== true && forecastKinds.includes(kind);

  const inherited = approvedRisks.filter((risk) => isOfOwner(risk) || isOfPatch(risk));
  return inherited.length === 0 ? draft : { ...draft, risks: [...draft.risks, ...inherited] };
}
