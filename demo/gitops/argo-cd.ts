// A fake of Argo CD's application controller (controller/appcontroller.go).
// Each round takes one step, so it lags as the real one does.

import { canonicalJson } from "../../src/core/json/digest.ts";
import { at, isJsonObject, type JsonObject, listAt, mapAt, numberAt, textAt } from "../../src/core/json/json.ts";
import { formatRevision } from "../../src/kubernetes/gitops/app.ts";
import { hasSeveralSources } from "../../src/kubernetes/gitops/argo-history.ts";
import { checkSyncWindows } from "../../src/kubernetes/gitops/sync-windows.ts";
import { headOf, hostedOf, type Installation, isHook, manifestsOf, resourceOf } from "./argo-manifests.ts";
import { type GitOpsContext, timestamp } from "./context.ts";

type World = GitOpsContext & { readonly argo: Installation };

/** `destinations` are the other clusters, by the name or the address that applications have for them. */
export async function argoRound(
  context: GitOpsContext,
  argo: Installation,
  destinations: Readonly<Record<string, GitOpsContext>> = {},
): Promise<void> {
  for (const namespace of [argo.namespace, ...(argo.appNamespaces ?? [])]) {
    const path = `/apis/argoproj.io/v1alpha1/namespaces/${namespace}/applications`;
    for (const app of listAt(await context.get(path), "items").filter(isJsonObject)) {
      const { server, name } = mapAt(app, "spec", "destination");
      const target = destinations[textAt(server ?? name)] ?? context;
      const world = { ...context, apply: target.apply, compare: target.compare, argo };
      const patch = await (app.operation === undefined ? refresh(world, app) : operate(world, app));
      if (patch !== null) await world.update(`${path}/${textAt(app, "metadata", "name")}`, app, patch);
    }
  }
}

const revisionField = (app: JsonObject, revisions: readonly string[]): JsonObject =>
  hasSeveralSources(app) ? { revisions } : { revision: revisions.join() };

const blocked = "Sync operation blocked by sync window";

/** A window also holds back an operation that is being terminated (controller/sync.go). */
async function isBlocked(world: World, app: JsonObject, how: "manual" | "automatic"): Promise<boolean> {
  const path = `/apis/argoproj.io/v1alpha1/namespaces/${world.argo.namespace}/appprojects`;
  const projects = listAt(await world.get(path), "items");
  const project = projects.find((one) => textAt(one, "metadata", "name") === textAt(app, "spec", "project"));
  const { allows } = checkSyncWindows(mapAt(project), app, Date.now());
  return allows === "none" || (allows === "manual" && how === "automatic");
}

async function operate(world: World, app: JsonObject): Promise<JsonObject | null> {
  const state = mapAt(app, "status", "operationState");
  // As `setOperationState` does up to Argo CD 3.5, this merge patch keeps every field of the last operation that the new one lacks.
  if (state.phase !== "Running" && state.phase !== "Terminating") {
    const cleared = { finishedAt: null, syncResult: null };
    const started = { operation: mapAt(app, "operation"), phase: "Running", startedAt: timestamp(), ...cleared };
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
  return state.finishedAt === timestamp() ? null : syncOnce(world, app);
}

const waiting = "waiting for healthy state of";

/** Returns the first complaint. */
async function applyAll(world: World, objects: readonly JsonObject[]): Promise<string | null> {
  const errors = await Promise.all(objects.map((one) => world.apply(one, "argocd-controller")));
  return errors.find((one) => one !== null) ?? null;
}

/** Hooks run as PostSync ones do: after the other objects have become healthy, for which the sync waits without a limit. */
async function runHooks(world: World, all: readonly JsonObject[]): Promise<string | null> {
  if (!all.some(isHook)) return null;
  for (const object of all.filter((one) => !isHook(one))) {
    const { group, kind, name } = resourceOf(object);
    if (!(await world.compare(object)).isHealthy) return `${waiting} ${group}/${kind}/${name}`;
  }
  return applyAll(world, all.filter(isHook));
}

async function syncOnce(world: World, app: JsonObject): Promise<JsonObject | null> {
  const state = mapAt(app, "status", "operationState");
  const operation = mapAt(state, "operation");
  const [revision, only] = [formatRevision(operation.sync), listAt(operation, "sync", "resources")];
  const synced = revisionField(app, revision.split(","));
  const chosen = manifestsOf(world.argo, app, revision.split(","))?.filter(
    (object) => only.length === 0 || only.some((one) => textAt(one, "kind") === object.kind),
  );
  const unapplied = textAt(state, "message").startsWith(waiting) ? [] : (chosen ?? []).filter((one) => !isHook(one));
  const error =
    chosen === undefined
      ? `unable to resolve '${revision}' to a commit SHA`
      : ((await applyAll(world, unapplied)) ?? (await runHooks(world, chosen)));
  if (error?.startsWith(waiting))
    return error === state.message ? null : { status: { operationState: { message: error } } };
  const ended = { finishedAt: timestamp(), message: error ?? "successfully synced (all tasks run)" };
  const [retries, limit] = [numberAt(state, 0, "retryCount"), numberAt(operation, 0, "retry", "limit")];
  if (error !== null && (retries < limit || limit < 0))
    return { status: { operationState: { ...ended, retryCount: retries + 1 } } };
  if (error !== null) return { operation: null, status: { operationState: { ...ended, phase: "Failed" } } };
  const history = listAt(app, "status", "history");
  const entry = {
    id: history.length,
    ...synced,
    ...(hasSeveralSources(app)
      ? { sources: listAt(app, "spec", "sources") }
      : { source: mapAt(app, "spec", "source") }),
    deployStartedAt: textAt(state, "startedAt"),
    deployedAt: ended.finishedAt,
    initiatedBy: mapAt(operation, "initiatedBy"),
  };
  // A self-heal syncs single resources, which leaves no history.
  const isPartial = only.length > 0;
  const resources = (chosen ?? []).map((one) => ({
    ...resourceOf(one),
    version: textAt(one, "apiVersion").replace(/^.*\//, ""),
    status: "Synced",
  }));
  const syncResult = { revision: "", ...synced, resources };
  if (at(operation, "initiatedBy", "automated") !== true) hostedOf(world.argo, app)?.refresh?.();
  return {
    operation: null,
    status: {
      operationState: { ...ended, phase: "Succeeded", syncResult },
      history: isPartial ? history : [...history, entry],
    },
  };
}

const refreshAnnotation = "argocd.argoproj.io/refresh";

/** The controller removes the annotation that asked for the comparison. */
async function refresh(world: World, app: JsonObject): Promise<JsonObject | null> {
  if (at(app, "metadata", "annotations", refreshAnnotation) === undefined) return compare(world, app);
  hostedOf(world.argo, app)?.refresh?.();
  return { ...(await compare(world, app)), metadata: { annotations: { [refreshAnnotation]: null } } };
}

async function compare(world: World, app: JsonObject): Promise<JsonObject | null> {
  const head = headOf(world.argo, app);
  const objects = manifestsOf(world.argo, app, head)?.filter((one) => !isHook(one));
  if (objects === undefined) return null;
  const compared = await Promise.all(objects.map(async (one) => ({ one, ...(await world.compare(one)) })));
  const isSame = compared.every((one) => one.isSame);
  const isHealthy = compared.every((one) => one.isHealthy);
  const seen = {
    controllerNamespace: world.argo.namespace,
    sync: { status: isSame ? "Synced" : "OutOfSync", ...revisionField(app, head) },
    health: { status: compared.some((one) => one.isDegraded) ? "Degraded" : isHealthy ? "Healthy" : "Progressing" },
    resources: compared.map(({ one, isSame }) => ({ ...resourceOf(one), status: isSame ? "Synced" : "OutOfSync" })),
  };
  const patch = { status: { ...seen, reconciledAt: timestamp() } };
  const automated = at(app, "spec", "syncPolicy", "automated");
  const last = mapAt(app, "status", "operationState");
  const isAttempted = formatRevision(mapAt(last, "operation", "sync")) === head.join();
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
          ...revisionField(app, head),
          ...(automated.prune === true && { prune: true }),
          ...(isAttempted && { resources: compared.filter((one) => !one.isSame).map(({ one }) => resourceOf(one)) }),
        },
      },
    };
  const comparedAt = textAt(app, "status", "reconciledAt");
  const isDue = comparedAt < textAt(last, "finishedAt") || Date.now() - Date.parse(comparedAt) > 180_000;
  return isDue || canonicalJson({ ...mapAt(app, "status"), ...seen }) !== canonicalJson(mapAt(app, "status"))
    ? patch
    : null;
}
