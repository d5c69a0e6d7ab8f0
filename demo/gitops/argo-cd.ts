// A fake of Argo CD's application controller (controller/appcontroller.go).
// Each round takes one step, so it lags as the real one does.

import { canonicalJson } from "../../src/core/json/digest.ts";
import { at, isJsonObject, type JsonObject, listAt, mapAt, numberAt, textAt } from "../../src/core/json/json.ts";
import { checkSyncWindows } from "../../src/kubernetes/gitops/sync-windows.ts";
import { type Commit, type GitOpsContext, marked, timestamp } from "./context.ts";

export async function argoRound(world: GitOpsContext, namespace: string): Promise<void> {
  const path = `/apis/argoproj.io/v1alpha1/namespaces/${namespace}/applications`;
  for (const app of listAt(await world.get(path), "items").filter(isJsonObject)) {
    const commits = (world.repository[textAt(app, "spec", "source", "path")] ?? []).map((one) => tracked(app, one));
    const patch = await (app.operation === undefined
      ? compare(world, app, commits.at(-1))
      : operate(world, app, commits));
    if (patch !== null) await world.update(`${path}/${textAt(app, "metadata", "name")}`, app, patch);
  }
}

function tracked(app: JsonObject, { revision, deployment }: Commit): Commit {
  const { namespace, name } = mapAt(deployment, "metadata");
  const id = `${textAt(app, "metadata", "name")}:apps/Deployment:${namespace}/${name}`;
  return { revision, deployment: marked(deployment, "annotations", { "argocd.argoproj.io/tracking-id": id }) };
}

const blocked = "Sync operation blocked by sync window";

/** A window also holds back an operation that is being terminated (controller/sync.go). */
async function isBlocked(world: GitOpsContext, app: JsonObject, how: "manual" | "automatic"): Promise<boolean> {
  const path = `/apis/argoproj.io/v1alpha1/namespaces/${textAt(app, "metadata", "namespace")}/appprojects`;
  const projects = listAt(await world.get(path), "items");
  const project = projects.find((one) => textAt(one, "metadata", "name") === textAt(app, "spec", "project"));
  const { allows } = checkSyncWindows(mapAt(project), app, Date.now());
  return allows === "none" || (allows === "manual" && how === "automatic");
}

async function operate(world: GitOpsContext, app: JsonObject, commits: readonly Commit[]): Promise<JsonObject | null> {
  const state = mapAt(app, "status", "operationState");
  // As `setOperationState` does up to Argo CD 3.5, this merge patch keeps every field of the last operation that the new one lacks.
  if (state.phase !== "Running" && state.phase !== "Terminating") {
    const started = { operation: mapAt(app, "operation"), phase: "Running", startedAt: timestamp(), finishedAt: null };
    // The first pass finds no state that says who started the sync, and takes it for an automatic one.
    const isHeld = state.phase === undefined && (await isBlocked(world, app, "automatic"));
    return { status: { operationState: { ...started, ...(isHeld && { message: blocked }) } } };
  }
  // Every later pass resumes from the stored state, and not from `operation`.
  const operation = mapAt(state, "operation");
  if (await isBlocked(world, app, at(operation, "initiatedBy", "automated") === true ? "automatic" : "manual")) {
    return state.phase === "Running" && state.message !== blocked
      ? { status: { operationState: { message: blocked } } }
      : null;
  }
  if (state.phase === "Terminating") {
    const terminated = { phase: "Failed", message: "Operation terminated", finishedAt: timestamp() };
    return { operation: null, status: { operationState: terminated } };
  }
  // A retry waits for the next second.
  return state.finishedAt === timestamp() ? null : syncOnce(world, app, commits);
}

async function syncOnce(world: GitOpsContext, app: JsonObject, commits: readonly Commit[]): Promise<JsonObject> {
  const state = mapAt(app, "status", "operationState");
  const operation = mapAt(state, "operation");
  const [revision, only] = [textAt(operation, "sync", "revision"), listAt(operation, "sync", "resources")];
  const commit = commits.find((one) => one.revision === revision);
  const isLeftOut = only.length > 0 && !only.some((one) => textAt(one, "kind") === "Deployment");
  const error =
    commit === undefined
      ? `unable to resolve '${revision}' to a commit SHA`
      : isLeftOut
        ? null
        : await world.apply(commit.deployment, "argocd-controller");
  const ended = { finishedAt: timestamp(), message: error ?? "successfully synced (all tasks run)" };
  const [retries, limit] = [numberAt(state, 0, "retryCount"), numberAt(operation, 0, "retry", "limit")];
  if (error !== null && (retries < limit || limit < 0))
    return { status: { operationState: { ...ended, retryCount: retries + 1 } } };
  if (error !== null) return { operation: null, status: { operationState: { ...ended, phase: "Failed" } } };
  const history = listAt(app, "status", "history");
  const entry = {
    id: history.length,
    revision,
    source: mapAt(app, "spec", "source"),
    deployStartedAt: textAt(state, "startedAt"),
    deployedAt: ended.finishedAt,
  };
  // A self-heal syncs single resources, which leaves no history.
  const isPartial = only.length > 0;
  return {
    operation: null,
    status: { operationState: { ...ended, phase: "Succeeded" }, history: isPartial ? history : [...history, entry] },
  };
}

async function compare(world: GitOpsContext, app: JsonObject, head: Commit | undefined): Promise<JsonObject | null> {
  if (head === undefined) return null;
  const { revision, deployment } = head;
  const { isSame, isHealthy } = await world.compare(deployment);
  const [status, health] = [isSame ? "Synced" : "OutOfSync", isHealthy ? "Healthy" : "Progressing"];
  const resource = {
    group: "apps",
    kind: "Deployment",
    namespace: textAt(deployment, "metadata", "namespace"),
    name: textAt(deployment, "metadata", "name"),
  };
  const seen = { sync: { status, revision }, health: { status: health }, resources: [{ ...resource, status }] };
  const patch = { status: { ...seen, reconciledAt: timestamp() } };
  const automated = at(app, "spec", "syncPolicy", "automated");
  const last = mapAt(app, "status", "operationState");
  const isAttempted = textAt(last, "operation", "sync", "revision") === revision;
  const maySync =
    isJsonObject(automated) &&
    automated.enabled !== false &&
    (!isAttempted || (last.phase === "Succeeded" && automated.selfHeal === true));
  if (!isSame && maySync && !(await isBlocked(world, app, "automatic")))
    return {
      status: { ...patch.status, operationState: null },
      operation: {
        initiatedBy: { automated: true },
        retry: { limit: 5 },
        sync: {
          revision,
          ...(automated.prune === true && { prune: true }),
          ...(isAttempted && { resources: [resource] }),
        },
      },
    };
  const comparedAt = textAt(app, "status", "reconciledAt");
  const isDue = comparedAt < textAt(last, "finishedAt") || Date.now() - Date.parse(comparedAt) > 180_000;
  return isDue || canonicalJson({ ...mapAt(app, "status"), ...seen }) !== canonicalJson(mapAt(app, "status"))
    ? patch
    : null;
}
