// Refuses a plan that does not take the way that `--via` names.

import type { Ports } from "../../core/ports/index.ts";
import type { DryRunDraft } from "../../core/ports/owner.ts";
import { findCommit } from "../../core/records/git.ts";
import { releaseIn } from "../../core/records/helm.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { viaIn } from "../../core/verbs/via.ts";
import type { PlanInput } from "./plan-input.ts";

export function checkVia(
  { helmOwner }: Pick<Ports, "helmOwner">,
  { args, commandContext }: PlanInput,
  routed: DryRunDraft | Refusal,
): DryRunDraft | Refusal {
  const via = viaIn(args);
  if (via === undefined || isRefusal(routed) || commandContext.owner === "cluster") return routed;
  const hint = "Type it without --via.";
  if (findCommit(routed.changes) !== undefined)
    return refuse("unsupported-strategy", "An app takes this from Git, so --via can't choose another way.", hint);
  if (via === "cluster" || releaseIn(routed.changes) !== undefined) return routed;
  if (helmOwner === undefined)
    return refuse(
      "unsupported-strategy",
      "Only the running bot can plan --via helm.",
      "Type it in Slack, with --dry-run.",
    );
  const { risks, end } = routed.draft;
  const owner = risks.find(({ kind }) => kind === "gitops-owns" || kind === "autoscaler-owns")?.says;
  const why = end === undefined ? (owner ?? "No Helm release was found for it.") : "It is a temporary change.";
  return refuse("unsupported-strategy", `This can't go through Helm. ${why}`, hint);
}
