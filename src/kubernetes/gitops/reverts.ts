// Predicts whether an Argo CD or Flux app would revert a change. In doubt, the answer is no.

import type { V1ConfigMap } from "@kubernetes/client-node";
import type { JsonObject } from "../../core/json/json.ts";
import { tryJson } from "../../core/json/read-json.ts";
import { at, type Kube, listAt, mapAt, textAt } from "../../core/kube/fields.ts";
import type { ArgoProject, GitOpsApp } from "../../core/kube/gitops-shapes.ts";
import { type Kind, type Locator, labelsOf } from "../../core/kube/kube.ts";
import type { StringMap } from "../../core/kube/shapes.ts";
import { matchesWildcard } from "../../core/text/glob.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { fieldDifferences } from "../diff.ts";
import { parseGoDuration } from "../go-duration.ts";
import { lastAppliedAnnotation, normalizeObject } from "../normalise.ts";
import { onlyOwned, owns } from "../owned-fields.ts";
import { fluxRow, healsItself, isArgo, syncsByItself } from "./app.ts";
import { helmManager, isFromChart, writtenByController } from "./flux-release.ts";

export const argoManager = "argocd-controller";

/** Argo CD compares every three minutes by default. After this long it may be down. */
const silentAfterMs = 15 * minuteMs;

export interface Edit {
  readonly ref: Locator;
  /** With its managedFields. */
  readonly live: JsonObject;
  /** null: it is deleted. */
  readonly after: JsonObject | null;
}

/** The changed fields that the app declares and compares. A deletion is the one path "". */
export function contestedFields(app: Kube<GitOpsApp>, { ref, live, after }: Edit): readonly string[] {
  if (optsOut(live) || (after !== null && optsOut(after))) return [];
  if (after === null) return [""];
  const manager = isArgo(app) ? argoManager : app.kind === "HelmRelease" ? helmManager : "kustomize-controller";
  const changed = new Set(fieldDifferences(normalizeObject(live), after).map(({ path }) => path));
  const ignored = ignoredPaths(app, ref);
  const chartFields = (manager === helmManager ? writtenByController(live) : [])
    .flatMap((written) => fieldDifferences(written, after))
    .filter(({ path, before }) => isFromChart(path, before));
  return [...fieldDifferences(declaredBy(live, manager), after), ...chartFields]
    .filter(({ path, before }) => before !== undefined && changed.has(path))
    .map(({ path }) => path)
    .filter((path) => !ignored.some((start) => path.startsWith(start)));
}

function optsOut(object: JsonObject): boolean {
  const marks: Kube<StringMap> = { ...labelsOf(object), ...mapAt(object, "metadata", "annotations") };
  const mark = (key: string) => textAt(marks, key).toLowerCase();
  return (
    mark("argocd.argoproj.io/hook") !== "" ||
    mark("helm.sh/hook") !== "" ||
    mark("argocd.argoproj.io/compare-options").includes("ignoreextraneous") ||
    mark("kustomize.toolkit.fluxcd.io/reconcile") === "disabled" ||
    ["ignore", "ifnotpresent"].includes(mark("kustomize.toolkit.fluxcd.io/ssa")) ||
    mark("helm.toolkit.fluxcd.io/driftDetection") === "disabled"
  );
}

/** A client-side apply also owns the server's defaults, so only its annotation shows what the source holds. */
function declaredBy(live: JsonObject, manager: string): JsonObject {
  const entries = listAt(live, "metadata", "managedFields").filter((item) => textAt(item, "manager") === manager);
  const applied = entries.find((entry) => textAt(entry, "operation") === "Apply");
  if (applied !== undefined) return mapAt(onlyOwned(live, mapAt(applied, "fieldsV1")));
  if (
    !entries.some((entry) =>
      owns(mapAt(entry, "fieldsV1"), ["f:metadata", "f:annotations", `f:${lastAppliedAnnotation}`]),
    )
  )
    return {};
  // A Secret's annotation is redacted, so it is not JSON.
  return mapAt(tryJson(textAt(live, "metadata", "annotations", lastAppliedAnnotation)));
}

/** Returns the prefixes of the paths that the app may ignore. A rule that is not a plain pointer may cover any path. */
function ignoredPaths(app: Kube<GitOpsApp>, { kind, name, namespace }: Locator): readonly string[] {
  const object = { kind: kind.kind, group: kind.group, name, namespace: namespace ?? "" };
  const keys = ["group", "kind", "name", "namespace"] as const;
  const argo = listAt(app, "spec", "ignoreDifferences")
    .filter((rule) => keys.every((key) => matchesWildcard(textAt(rule, key) || "*", object[key])))
    .flatMap((rule) =>
      listAt(rule, "jqPathExpressions").length + listAt(rule, "managedFieldsManagers").length > 0
        ? [""]
        : listAt(rule, "jsonPointers"),
    );
  const flux = [...listAt(app, "spec", "ignore"), ...listAt(app, "spec", "driftDetection", "ignore")].flatMap((rule) =>
    listAt(rule, "paths"),
  );
  return [...argo, ...flux].map((pointer) =>
    (/^(\/[A-Za-z]+(?=\/|$))*/.exec(textAt(pointer))?.[0] ?? "").slice(1).replaceAll("/", "."),
  );
}

/** Whether the app is set up to revert manual changes, without waiting for a new revision. */
export function correctsDrift(app: Kube<GitOpsApp>): boolean {
  if (!syncsByItself(app) || at(app, "metadata", "deletionTimestamp") !== undefined) return false;
  if (isArgo(app)) return healsItself(app);
  return app.kind !== "HelmRelease" || textAt(app, "spec", "driftDetection", "mode") === "enabled";
}

/** How long the app leaves a manual change in place at most; null if it does not correct drift now. */
export function correctsWithinMs(app: Kube<GitOpsApp>, now: number): number | null {
  if (!correctsDrift(app)) return null;
  if (isArgo(app)) {
    const isAlive = now - Date.parse(textAt(app, "status", "reconciledAt")) < silentAfterMs;
    const isSkipped = textAt(app, "metadata", "annotations", "argocd.argoproj.io/skip-reconcile") === "true";
    // Argo CD does not repeat a sync that has failed.
    const isSettled =
      textAt(app, "status", "sync", "status") === "Synced" &&
      ["", "Succeeded"].includes(textAt(app, "status", "operationState", "phase"));
    return isAlive && isSettled && !isSkipped ? 0 : null;
  }
  if (fluxRow(app).state !== "in sync") return null;
  const intervalMs = parseGoDuration(textAt(app, "spec", "interval")) ?? 0;
  return intervalMs > 0 ? intervalMs : null;
}

/** Whether the AppProject or `argocd-cm` may keep Argo CD from reverting a change of this kind. */
export function argoMayHoldBack(project: Kube<ArgoProject>, settings: Kube<V1ConfigMap>, { kind }: Kind): boolean {
  const ignores = (key: string) =>
    key === "resource.customizations" ||
    (key.startsWith("resource.customizations.ignoreDifferences.") && (key.endsWith(".all") || key.endsWith(kind)));
  return listAt(project, "spec", "syncWindows").length > 0 || Object.keys(mapAt(settings, "data")).some(ignores);
}
