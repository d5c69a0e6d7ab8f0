// A fake of Flux's source and kustomize controllers, held to the real ones by test/contracts/flux.ts.
// Each acts at its interval, on request or on a new revision, and leaves the status of a suspended object unchanged.

import { at, isJsonObject, type JsonObject, listAt, mapAt, numberAt, textAt } from "../../src/core/json/json.ts";
import { readDuration } from "../../src/core/verbs/read-args.ts";
import { type GitOpsContext, marked, timestamp } from "./context.ts";
import { type Remotes, remotes as sampleRemotes } from "./flux-seed.ts";

const group = "kustomize.toolkit.fluxcd.io";

const sourcesPath = (namespace: string, kind: string): string =>
  `/apis/source.toolkit.fluxcd.io/v1/namespaces/${namespace}/${kind.toLowerCase().replace(/y$/, "ie")}s`;

export const itemsAt = async (world: GitOpsContext, path: string): Promise<readonly JsonObject[]> =>
  listAt(await world.get(path), "items").filter(isJsonObject);

export const condition = (type: string, status: string, reason: string, message: string) => ({
  type,
  status,
  reason,
  message,
  lastTransitionTime: timestamp(),
});

const ready = (status: string, reason: string, message: string) => condition("Ready", status, reason, message);
const readyOf = (object: JsonObject | undefined): JsonObject => mapAt(object, "status", "conditions", 0);

export const handledIn = (object: JsonObject) => ({
  observedGeneration: numberAt(object, 1, "metadata", "generation"),
  lastHandledReconcileAt: textAt(object, "metadata", "annotations", "reconcile.fluxcd.io/requestedAt"),
});

export const isRequested = (object: JsonObject): boolean =>
  Object.entries(handledIn(object)).some(([key, value]) => (at(object, "status", key) ?? "") !== value);

const isDue = (object: JsonObject): boolean =>
  isRequested(object) ||
  Date.now() - Date.parse(textAt(readyOf(object), "lastTransitionTime")) >=
    Number(readDuration(textAt(object, "spec", "interval")));

/** The revision that the source has last fetched; "" if there is none. */
export async function artifactOf(world: GitOpsContext, namespace: string, reference: JsonObject): Promise<string> {
  const sources = await itemsAt(world, sourcesPath(textAt(reference, "namespace") || namespace, `${reference.kind}`));
  const source = sources.find((one) => textAt(one, "metadata", "name") === reference.name);
  return textAt(source, "status", "artifact", "revision");
}

export async function sourceRound(world: GitOpsContext, namespace: string, kind: string, remotes: Remotes) {
  const path = sourcesPath(namespace, kind);
  for (const source of await itemsAt(world, path)) {
    const isChart = kind === "HelmChart";
    const url = textAt(source, "spec", "url");
    const revision = isChart
      ? await artifactOf(world, namespace, mapAt(source, "spec", "sourceRef"))
      : remotes[url]?.at(-1)?.revision;
    const isNew = isChart && revision !== textAt(source, "status", "artifact", "revision");
    if (at(source, "spec", "suspend") === true || !(isNew || isDue(source))) continue;
    const artifact = { revision, url, path, digest: `sha256:${"0".repeat(64)}`, lastUpdateTime: timestamp() };
    const missing = `failed to checkout and determine revision: unable to clone '${url}': repository not found`;
    const result = revision
      ? { artifact: { ...artifact, revision }, conditions: [ready("True", "Succeeded", "stored artifact")] }
      : { conditions: [ready("False", "GitOperationFailed", missing)] };
    const status = { ...handledIn(source), ...result };
    await world.update(`${path}/${textAt(source, "metadata", "name")}/status`, source, { status });
  }
}

export async function fluxRound(world: GitOpsContext, namespace: string, remotes = sampleRemotes): Promise<void> {
  const path = `/apis/${group}/v1/namespaces/${namespace}/kustomizations`;
  const apps = await itemsAt(world, path);
  if (apps.length > 0) await sourceRound(world, namespace, "GitRepository", remotes);
  for (const app of apps.filter((one) => at(one, "spec", "suspend") !== true)) {
    const revision = await artifactOf(world, namespace, mapAt(app, "spec", "sourceRef"));
    const commit = Object.values(remotes)
      .flat()
      .find((one) => one.revision === revision);
    const deployment = commit?.deployments[textAt(app, "spec", "path")];
    if (deployment === undefined) continue;
    const status = await reconcile(world, app, { revision, deployment, apps });
    if (status !== null) await world.update(`${path}/${textAt(app, "metadata", "name")}/status`, app, { status });
  }
}

interface Pass {
  readonly revision: string;
  readonly deployment: JsonObject;
  readonly apps: readonly JsonObject[];
}

function checkDependencies(app: JsonObject, { revision, apps }: Pass): string | null {
  for (const name of listAt(app, "spec", "dependsOn").map((one) => textAt(one, "name"))) {
    const other = apps.find((one) => textAt(one, "metadata", "name") === name);
    const named = `dependency '${textAt(app, "metadata", "namespace")}/${name}'`;
    const isCurrent = at(other, "status", "observedGeneration") === at(other, "metadata", "generation");
    if (!isCurrent || readyOf(other).status !== "True") return `${named} is not ready`;
    if (textAt(other, "status", "lastAppliedRevision") !== revision) return `${named} revision is not up to date`;
  }
  return null;
}

async function reconcile(world: GitOpsContext, app: JsonObject, pass: Pass): Promise<JsonObject | null> {
  const { revision, deployment } = pass;
  const handled = { ...handledIn(app), lastAttemptedRevision: revision };
  const before = readyOf(app);
  if (before.status !== "Unknown") {
    const isNew = revision !== textAt(app, "status", "lastAttemptedRevision");
    if (!isNew && !isDue(app) && before.reason !== "DependencyNotReady") return null;
    const waits = checkDependencies(app, pass);
    if (waits !== null && waits === before.message && !isRequested(app)) return null;
    if (waits !== null) return { ...handledIn(app), conditions: [ready("False", "DependencyNotReady", waits)] };
    const working = ready("Unknown", "Progressing", "Reconciliation in progress");
    return { conditions: [working, { ...working, type: "Reconciling", status: "True" }] };
  }
  const labels = Object.fromEntries(
    ["name", "namespace"].map((key) => [`${group}/${key}`, textAt(app, "metadata", key)]),
  );
  const error = await world.apply(marked(deployment, "labels", labels), "kustomize-controller");
  if (error !== null) return { ...handled, conditions: [ready("False", "ReconciliationFailed", error)] };
  const { namespace, name } = mapAt(deployment, "metadata");
  return {
    ...handled,
    lastAppliedRevision: revision,
    inventory: { entries: [{ id: `${namespace}_${name}_apps_Deployment`, v: "v1" }] },
    conditions: [ready("True", "ReconciliationSucceeded", `Applied revision: ${revision}`)],
  };
}
