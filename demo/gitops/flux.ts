// A fake of Flux's kustomize-controller.
// It applies at its interval or on request, and leaves the status of a suspended object unchanged.

import { at, isJsonObject, type JsonObject, listAt, mapAt, numberAt, textAt } from "../../src/core/json/json.ts";
import { readDuration } from "../../src/core/verbs/params.ts";
import { type Commit, type GitOpsContext, marked, timestamp } from "./context.ts";

const group = "kustomize.toolkit.fluxcd.io";

export async function fluxRound(world: GitOpsContext, namespace: string): Promise<void> {
  const path = `/apis/${group}/v1/namespaces/${namespace}/kustomizations`;
  for (const app of listAt(await world.get(path), "items").filter(isJsonObject)) {
    const head = world.repository[textAt(app, "spec", "path")]?.at(-1);
    const status = head === undefined || at(app, "spec", "suspend") === true ? null : await reconcile(world, app, head);
    if (status !== null) await world.update(`${path}/${textAt(app, "metadata", "name")}/status`, app, { status });
  }
}

const ready = (status: string, reason: string, message: string) => ({
  type: "Ready",
  status,
  reason,
  message,
  lastTransitionTime: timestamp(),
});

async function reconcile(
  world: GitOpsContext,
  app: JsonObject,
  { revision, deployment }: Commit,
): Promise<JsonObject | null> {
  const handled = {
    observedGeneration: numberAt(app, 1, "metadata", "generation"),
    lastHandledReconcileAt: textAt(app, "metadata", "annotations", "reconcile.fluxcd.io/requestedAt"),
    lastAttemptedRevision: `main@sha1:${revision}`,
  };
  const before = mapAt(app, "status", "conditions", 0);
  if (before.status !== "Unknown") {
    const isNew = Object.entries(handled).some(([key, value]) => at(app, "status", key) !== value);
    const isDue =
      Date.now() - Date.parse(textAt(before, "lastTransitionTime")) >=
      Number(readDuration(textAt(app, "spec", "interval")));
    const working = ready("Unknown", "Progressing", "Reconciliation in progress");
    return isNew || isDue ? { conditions: [working, { ...working, type: "Reconciling", status: "True" }] } : null;
  }
  const labels = Object.fromEntries(
    ["name", "namespace"].map((key) => [`${group}/${key}`, textAt(app, "metadata", key)]),
  );
  const error = await world.apply(marked(deployment, "labels", labels), "kustomize-controller");
  if (error !== null) return { ...handled, conditions: [ready("False", "ReconciliationFailed", error)] };
  const { namespace, name } = mapAt(deployment, "metadata");
  return {
    ...handled,
    lastAppliedRevision: handled.lastAttemptedRevision,
    inventory: { entries: [{ id: `${namespace}_${name}_apps_Deployment`, v: "v1" }] },
    conditions: [ready("True", "ReconciliationSucceeded", `Applied revision: ${handled.lastAttemptedRevision}`)],
  };
}
