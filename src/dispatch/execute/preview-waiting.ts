// Makes the dry runs that had to wait for an earlier write, such as those of the objects in a new Namespace.
// People approved the manifests. If the cluster would alter one, or it brings a new risk, the request stops.

import type { Holder } from "../../approvals/lifecycle/events.ts";
import { riskFactsOf } from "../../approvals/risks/risks.ts";
import { fullName } from "../../core/kube/kube.ts";
import { isOfKind } from "../../core/records/applied-release.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { objectChanges, type Plan, withObjects } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import { hasDetail, isRefusal, type Refusal } from "../../core/refusal.ts";
import { formatList } from "../../core/text/format-list.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { listAltered } from "../../kubernetes/compare-sent.ts";
import { routingDigest } from "../../kubernetes/network/serving.ts";
import type { ExecutionContext, StepOutcome } from "../handling.ts";
import { previewAll } from "../plan/preview.ts";
import { withoutSecrets } from "../plan/without-secrets.ts";
import { watchLeaseMs } from "./context.ts";
import { heldBy } from "./hold.ts";
import type { MustLeave } from "./shutdown.ts";
import { checkStillAllowed } from "./still-allowed.ts";
import { isOutage } from "./transient.ts";
import { transition } from "./transition.ts";

interface Task {
  /** The change that is next. All before it are written. */
  readonly index: number;
  readonly holder: Holder;
  readonly mustLeave: MustLeave;
}

/** A new kind is served, and a new Namespace has its default account, within seconds. */
const readyWithinMs = minuteMs;
const retryMs = 250;
/** So many dry runs fit into one lease. */
const batchSize = 64;

const stopped = (message: string): StepOutcome => ({ kind: "stopped", outcome: "failed", message });

export async function previewWaiting(execution: ExecutionContext, request: Request, task: Task): Promise<StepOutcome> {
  const ready = objectChanges(request.plan.changes).filter(({ dryRunAfter = Infinity }) => dryRunAfter < task.index);
  if (ready.length === 0) return { kind: "stepped", request };

  const previewed: PreviewedChange[] = [];
  while (previewed.length < ready.length) {
    const batch = await previewBatch(
      execution,
      request,
      task,
      ready.slice(previewed.length, previewed.length + batchSize),
    );
    if ("kind" in batch) return batch;
    previewed.push(...batch);
  }

  const plan = withoutSecrets(withPreviewed(request.plan, ready, previewed), execution.clusters);
  const surprise = findSurprise(ready, previewed, execution);
  if (surprise !== undefined) return stopped(`${surprise} The rest needs a new approval.`);

  const refusal = await checkStillAllowed(execution.deps, { ...request, plan });
  if (refusal !== null)
    return isOutage(refusal) ? heldBy(refusal) : stopped(`${refusal.message} The rest needs a new approval.`);

  const planned = { changes: plan.changes, ...(plan.services && { services: plan.services }) };
  const stored = await transition(execution.deps, request.id, { kind: "previewed", ...task.holder, planned });
  return isRefusal(stored) ? { kind: "lost", message: stored.message } : { kind: "stepped", request: stored };
}

async function previewBatch(
  { deps, clusters }: ExecutionContext,
  { id }: Request,
  { holder, mustLeave }: Task,
  waiting: readonly PreviewedChange[],
): Promise<readonly PreviewedChange[] | StepOutcome> {
  const changes = waiting.map(({ dryRunAfter: _index, after: _after, shown: _shown, ...change }) => change);
  const until = deps.clock.now() + readyWithinMs;

  for (; !mustLeave(); await deps.clock.wait(retryMs)) {
    const alive = await transition(deps, id, { kind: "heartbeat", ...holder, leaseMs: watchLeaseMs });
    if (isRefusal(alive)) return { kind: "lost", message: alive.message };

    const previewed = await previewAll({ config: deps.config, clusters, isApproved: true }, changes);
    if (!isRefusal(previewed)) return objectChanges(previewed);
    if (isOutage(previewed)) return heldBy(previewed);
    if (!mayBeEarly(previewed, waiting) || deps.clock.now() >= until)
      return stopped(`The dry run of the rest failed. ${previewed.message} ${previewed.hint}`);
  }
  return { kind: "left" };
}

function mayBeEarly(refusal: Refusal, changes: readonly PreviewedChange[]): boolean {
  if (refusal.code === "no-such-target") return true;
  const isAdmission = refusal.code === "cluster-forbids" && !hasDetail(refusal, "missing-right");
  return isAdmission && changes.some(({ object }) => isOfKind(object, "pods"));
}

function withPreviewed(plan: Plan, waiting: readonly PreviewedChange[], previewed: readonly PreviewedChange[]): Plan {
  const replacements = new Map(waiting.map((change, position) => [change, previewed[position]]));
  const changes = withObjects(plan.changes, (change) => replacements.get(change) ?? change);

  // The cluster's defaults, such as a port's protocol, are part of what is read back.
  const services = plan.services?.map((service) => {
    const { object } = service.by;
    const after = previewed.find((change) => fullName(change.object) === fullName(object))?.after;
    return after ? { ...service, by: { object, routing: routingDigest(object, after) } } : service;
  });
  return { ...plan, changes, ...(services && { services }) };
}

/** Returns a sentence about the first thing that the approvers could not have expected. */
function findSurprise(
  approved: readonly PreviewedChange[],
  previewed: readonly PreviewedChange[],
  { clusters }: ExecutionContext,
): string | undefined {
  for (const [position, { object, after }] of approved.entries()) {
    // The two sides have different tags for the same value.
    const sent = isOfKind(object, "secrets") ? { ...after, data: null, stringData: null } : after;
    const altered = listAltered(sent, previewed[position]?.after, "extended");
    if (altered.length > 0) return `The cluster would alter ${formatList(altered, 3)} of ${fullName(object)}.`;
  }

  const known = new Set(riskFactsOf(approved).map(({ kind, object }) => `${kind} ${object}`));
  const risk = riskFactsOf(previewed).find(({ kind, object }) => !known.has(`${kind} ${object}`));
  if (risk === undefined) return undefined;
  const says = clusters.get(previewed[0]?.object.cluster ?? "")?.hide(risk.says) ?? risk.kind;
  return `What the cluster adds brings a new risk: ${says}`;
}
