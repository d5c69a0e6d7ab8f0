// Plans one change again after its write has met a conflict.

import { textAt } from "../../core/kube/fields.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { objectChanges } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { normalizeObject } from "../../kubernetes/normalise.ts";
import type { ExecutionContext } from "../handling.ts";
import { previewAll } from "../plan/preview.ts";
import { planAgain } from "./context.ts";
import { hasSameMeaning } from "./write-change.ts";

/** Refuses unless the change means exactly what was approved. */
export async function replanChange(
  execution: ExecutionContext,
  request: Request,
  approved: PreviewedChange,
): Promise<PreviewedChange | Refusal> {
  const replan = request.plan.applied === undefined ? findInNewPlan : previewAgain;
  const replanned = await replan(execution, request, approved);
  if (isRefusal(replanned) || (replanned !== undefined && hasSameMeaning(replanned, approved))) return replanned;
  const name = fullName(approved.object);
  const message = `${name} changed after the approval, so the approved change no longer fits. Nothing was written to it.`;
  return refuse("plan-drifted", message, execution.deps.messages.formatRequestAgainHint(execution.deps.verbs, request));
}

async function findInNewPlan(
  execution: ExecutionContext,
  request: Request,
  approved: PreviewedChange,
): Promise<PreviewedChange | Refusal | undefined> {
  const plan = await planAgain(execution, request);
  if (isRefusal(plan)) return plan;
  if (plan.timesGrown !== request.plan.timesGrown) return undefined;
  return objectChanges(plan.changes).find(({ object }) => fullName(object) === fullName(approved.object));
}

/** The manifest can't be planned again once a part of it is written, so only this call gets another dry run. */
async function previewAgain(
  { deps, clusters }: ExecutionContext,
  _request: Request,
  approved: PreviewedChange,
): Promise<PreviewedChange | Refusal | undefined> {
  const live = await clusters.get(approved.object.cluster)?.readToWrite(approved.object);
  if (isRefusal(live)) return live;
  if (!live || approved.operation === "create" || textAt(live, "metadata", "uid") !== approved.object.uid)
    return undefined;

  const { after: _after, shown: _shown, role: _role, ...change } = approved;
  const context = { config: deps.config, clusters, isApproved: true, approved: [approved] };
  const previewed = await previewAll(context, [{ ...change, before: normalizeObject(live) }]);
  return isRefusal(previewed) ? previewed : objectChanges(previewed)[0];
}
