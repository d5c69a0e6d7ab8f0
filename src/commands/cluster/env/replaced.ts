// Reads the variables that a request replaced, for an undo that may not spell them and has no revision.

import { at, type Json } from "../../../core/json/json.ts";
import { fullName, type ObjectRef } from "../../../core/kube/kube.ts";
import type { PastChanges } from "../../../core/ports/past-changes.ts";
import { objectChanges } from "../../../core/records/plan.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { readPastPlan } from "../edits/past-plan.ts";

interface Replaced {
  readonly request: string;
  readonly target: ObjectRef;
  readonly names: readonly string[];
}

/** Old values may be secrets, so only those of the request's own undo are copied, and only to the same workload. */
export async function readReplacedTemplate(
  pastChanges: PastChanges,
  { request, target, names }: Replaced,
  context: CommandContext,
): Promise<{ readonly template: Json } | Refusal> {
  const plan = await readPastPlan(pastChanges, request, context);
  const undo = plan?.undo.kind === "command" ? plan.undo.invocation.args : {};
  const isOffered = undo.from === `request/${request}` && names.every((name) => undo.keys?.split(",").includes(name));
  const before = objectChanges(plan?.changes ?? []).find(
    ({ object }) => fullName(object) === fullName(target) && object.uid === target.uid,
  )?.before;
  const template = at(before, "spec", "jobTemplate", "spec", "template") ?? at(before, "spec", "template");
  if (isOffered && template !== undefined) return { template };
  return refuse(
    "no-such-request",
    `The bot has no such request that keeps these variables of ${fullName(target)}.`,
    `Its recent changes: \`/ops changes ${target.cluster}:${target.namespace}/\``,
  );
}
