// Refuses a plan that does not take the way that `--via` names.

import { fullName } from "../../core/kube/kube.ts";
import type { Ports } from "../../core/ports/index.ts";
import type { DryRunDraft } from "../../core/ports/owner.ts";
import { type CommitChange, findCommit } from "../../core/records/git.ts";
import { releaseIn } from "../../core/records/helm.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { type Via, viaArgument } from "../../core/verbs/via.ts";
import type { PlanInput } from "./plan-input.ts";

export function checkVia(
  { helmOwner }: Pick<Ports, "helmOwner">,
  { args, commandContext }: PlanInput,
  routed: DryRunDraft | Refusal,
): DryRunDraft | Refusal {
  const via = viaArgument(args);
  if (via === undefined || isRefusal(routed) || commandContext.owner === "cluster") return routed;
  const hint = "Type it without --via.";
  const commit = findCommit(routed.changes);
  if (commit !== undefined) return refuseViaForGit(commit, via);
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

function refuseViaForGit({ apps }: CommitChange, via: Via): Refusal {
  const names = apps.map(({ app }) => app.name).join(", ");
  const who = apps.length === 1 ? `The app ${names} takes` : `The apps ${names} take`;
  const message = `${who} this from Git, so --via can't choose another way.`;
  const hint = "To commit it, type it without --via.";
  const [first] = apps;
  // An app without automatic sync has nothing to suspend.
  if (via !== "cluster" || first === undefined || apps.every(({ isSyncedByBot }) => isSyncedByBot))
    return refuse("unsupported-strategy", message, hint);
  const command = `suspend ${apps.length === 1 ? fullName(first.app) : "APP"} for 1h`;
  return refuse(
    "unsupported-strategy",
    message,
    `${hint} To change only the cluster, type \`/ops ${command}\` and then repeat your command.`,
    apps.length === 1 ? [{ label: "Suspend the app for 1h", command }] : [],
  );
}
