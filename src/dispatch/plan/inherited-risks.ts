// Keeps the digest of a request that 0.3.0 or an earlier release stored with a risk that its object only inherited.

import { fullName } from "../../core/kube/kube.ts";
import type { RiskFact } from "../../core/policy/risk.ts";
import { type Draft, objectChanges } from "../../core/records/plan.ts";
import { generatedKinds } from "../../kubernetes/ownership.ts";

/** Those releases took a pod with an app's labels for the app's own. Its approvers saw more risk than there is, so their votes hold. */
export function withInheritedRisks(draft: Draft, approvedRisks: readonly RiskFact[] = []): Draft {
  const ofOwners = approvedRisks.filter(({ kind }) => kind === "gitops-owns" || kind === "helm-owns");
  if (ofOwners.length === 0) return draft;

  const generated = objectChanges(draft.changes)
    .filter(({ object }) => generatedKinds.includes(object.kind.kind))
    .map(({ object }) => fullName(object));
  const inherited = ofOwners.filter(({ object }) => generated.includes(object));
  return { ...draft, risks: [...draft.risks, ...inherited] };
}
