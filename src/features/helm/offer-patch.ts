// Adds to the denial of an edit through Helm the command that patches the cluster, if the policy would take that.

import { newLine } from "../../core/hint.ts";
import { releaseIn } from "../../core/records/helm.ts";
import { hintOf, isRefusal, type Refusal, withHint } from "../../core/refusal.ts";
import { escapedText } from "../../core/verbs/command-text.ts";
import { viaParam } from "../../core/verbs/via.ts";
import { commandText, offeredCommand, withArgument } from "../../dispatch/api/arguments.ts";
import { preparePlan } from "../../dispatch/api/plans.ts";
import { assessPlan } from "../../dispatch/api/policy.ts";
import type { DeniedChange, Planner } from "../../dispatch/handling.ts";

export async function withPatchOffer(
  { deps, portsFor }: Planner,
  denial: Refusal,
  denied: DeniedChange,
): Promise<Refusal> {
  const { commandContext, digestKey, dryRun, reason } = denied;
  const isEditByHelm = viaParam in denied.invoked.action.params && releaseIn(denied.plan.changes) !== undefined;
  if (!isEditByHelm) return denial;

  const invoked = withArgument(denied.invoked, viaParam, "cluster");
  const { action, args, invocation } = invoked;
  const ports = portsFor(commandContext.person, action);
  const plan = await preparePlan(deps, ports, { commandContext, digestKey, action, args, invocation });
  if (isRefusal(await assessPlan(deps, { invoked: { action, invocation }, plan }, commandContext))) return denial;

  const command =
    offeredCommand(deps, invoked, { commandContext, reason, dryRun }) ??
    commandText(action, invocation.args, { dryRun });
  return withHint([hintOf(denial), newLine, `To change only the cluster: \`/ops ${command}\``], {
    ...denial,
    choices: [...(denial.choices ?? []), { label: "Change only the cluster", command: escapedText(command) }],
  });
}
