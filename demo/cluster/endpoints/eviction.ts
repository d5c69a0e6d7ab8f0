// Serves pods/NAME/eviction: deletes a pod unless a PodDisruptionBudget forbids it.
import { type Answer, type Backend, bodyObject, type Call, isDryRun, json } from "../call.ts";
import { isPodReady } from "../controllers/context.ts";
import { asNumber, asObject, asString, at } from "../json.ts";
import { type KubeObject, keyOf } from "../object.ts";
import { matchesSelector } from "../selectors.ts";
import { ApiError, badRequest, tooManyRequests } from "../status.ts";

function budgetsOf(backend: Backend, pod: KubeObject): readonly KubeObject[] {
  return backend.registry.storage
    .list("policy/poddisruptionbudgets", pod.metadata.namespace)
    .filter((budget) => matchesSelector(at(budget, "spec", "selector"), pod.metadata.labels ?? {}));
}

export function evict(backend: Backend, call: Call): Answer {
  const { registry } = backend;
  const pod = registry.get(call.kind, call.path);
  const body = bodyObject(call);
  const named = asString(at(body, "metadata", "name"));
  if (named !== pod.metadata.name) throw badRequest("name in URL does not match name in Eviction object");
  const phase = asString(at(pod, "status", "phase"));
  const disruptsNothing = /^(Succeeded|Failed|Pending)$/.test(phase) || pod.metadata.deletionTimestamp !== undefined;
  const budgets = disruptsNothing ? [] : budgetsOf(backend, pod);
  if (budgets.length > 1)
    throw new ApiError(
      500,
      "",
      "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.",
    );
  const [budget] = budgets;
  if (budget !== undefined && !isSparedBy(budget, pod))
    spend(backend, budget, isDryRun(call, asObject(body.deleteOptions)));
  const options = asObject(body.deleteOptions);
  const grace = options.gracePeriodSeconds;
  const preconditions = asObject(options.preconditions);
  registry.delete(call.kind, keyOf(pod), {
    dryRun: isDryRun(call, options),
    ...(typeof grace === "number" ? { gracePeriodSeconds: grace } : {}),
    ...(preconditions.uid === undefined ? {} : { uid: asString(preconditions.uid) }),
  });
  return json({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Success", code: 201 }, 201);
}

/** A pod that is not ready may go while enough others are (kubernetes pkg/registry/core/pod/storage/eviction.go). */
function isSparedBy(budget: KubeObject, pod: KubeObject): boolean {
  if (isPodReady(pod)) return false;
  if (at(budget, "spec", "unhealthyPodEvictionPolicy") === "AlwaysAllow") return true;
  const needed = asNumber(at(budget, "status", "desiredHealthy"));
  return needed > 0 && asNumber(at(budget, "status", "currentHealthy")) >= needed;
}

/** Takes one disruption from the budget; throws 429 when there is none left. */
function spend(backend: Backend, budget: KubeObject, dryRun: boolean): void {
  const allowed = asNumber(at(budget, "status", "disruptionsAllowed"));
  if (allowed <= 0) {
    const needed = asNumber(at(budget, "status", "desiredHealthy"));
    const healthy = asNumber(at(budget, "status", "currentHealthy"));
    throw tooManyRequests("Cannot evict pod as it would violate the pod's disruption budget.", 0, [
      {
        reason: "DisruptionBudget",
        message: `The disruption budget ${budget.metadata.name} needs ${needed} healthy pods and has ${healthy} currently`,
        field: "",
      },
    ]);
  }
  const kind = backend.registry.kinds.storedAs("policy/poddisruptionbudgets");
  if (dryRun || kind === undefined) return;
  backend.registry.update(kind, keyOf(budget), { manager: "kube-apiserver", subresource: "status" }, (current) => ({
    ...current,
    status: { ...asObject(current.status), disruptionsAllowed: allowed - 1 },
  }));
}
