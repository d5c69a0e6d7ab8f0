// Says what Argo CD and Flux do with a hook or a Job in a sync.
// Sources: pkg/sync of Argo CD's gitops-engine, Helm's "Chart Hooks", and Flux's reference of the Kustomization.

import { at, listAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { isTrue } from "../../../kubernetes/find-condition.ts";
import { isArgo, syncsByItself } from "../../../kubernetes/gitops/app.ts";

const annotationList = (object: KubeObject | null, key: string): readonly string[] =>
  textAt(object, "metadata", "annotations", key)
    .split(",")
    .map((item) => item.trim())
    .filter((item) => item !== "");

/** Flux takes these as a label or as an annotation, in any letter case. */
const hasFluxSetting = (object: KubeObject | null, key: string, value: string): boolean =>
  ["labels", "annotations"].some(
    (map) => textAt(object, "metadata", map, `kustomize.toolkit.fluxcd.io/${key}`).toLowerCase() === value,
  );

const argoPhases = /^(PreSync|Sync|PostSync|SyncFail)$/;

/** The phases in which a sync runs the hook: none for a test, say. Returns null for an object that is no hook of this app. */
export function readHookPhases(app: KubeObject, object: KubeObject): readonly string[] | null {
  const helm = annotationList(object, "helm.sh/hook");
  if (app.kind === "HelmRelease")
    return helm.length === 0
      ? null
      : helm.map((event) => event.toLowerCase()).filter((e) => /^(pre|post)-upgrade$/.test(e));
  const argo = annotationList(object, "argocd.argoproj.io/hook");
  if (!isArgo(app) || (argo.length === 0 && (helm.length === 0 || helm.join() === "crd-install"))) return null;
  if (argo.some((type) => argoPhases.test(type) || type === "Skip"))
    return argo.filter((type) => argoPhases.test(type));
  const events = helm.filter((event) => /^(pre|post)-(install|upgrade)$/.test(event));
  return [...new Set(events.map((event) => (event.startsWith("pre") ? "PreSync" : "PostSync")))];
}

/** Whether an ended Job stays in the way of its hook. Without a policy, both Argo CD and Helm delete it first. */
export function isLeftBehind(hook: KubeObject, live: KubeObject): boolean {
  const policies = ["argocd.argoproj.io/hook-delete-policy", "helm.sh/hook-delete-policy"]
    .flatMap((key) => annotationList(hook, key))
    .map((policy) => policy.replaceAll("-", "").toLowerCase());
  if (policies.length === 0 || policies.includes("beforehookcreation")) return false;
  if (at(live, "metadata", "deletionTimestamp") !== undefined) return false;
  return isTrue(live, "Failed")
    ? !policies.includes("hookfailed")
    : isTrue(live, "Complete") && !policies.includes("hooksucceeded");
}

/** Whether the app deletes the Job and creates it again. `Replace=true` alone is an update, which the server refuses too. */
export function isRecreated(app: KubeObject, job: KubeObject, live: KubeObject | null): boolean {
  if (app.kind === "Kustomization")
    return at(app, "spec", "force") === true || [job, live].some((side) => hasFluxSetting(side, "force", "enabled"));
  const own = [job, live].flatMap((side) => annotationList(side, "argocd.argoproj.io/sync-options"));
  const options = [...own, ...listAt(app, "spec", "syncPolicy", "syncOptions")];
  const isServerSide = options.includes("ServerSideApply=true") && !own.includes("ServerSideApply=false");
  return isArgo(app) && own.includes("Force=true") && (options.includes("Replace=true") || !isServerSide);
}

export function recreateHint(app: KubeObject): string {
  if (app.kind === "Kustomization") return "give the Job the annotation `kustomize.toolkit.fluxcd.io/force: enabled`";
  if (!isArgo(app)) return "make the Job a `pre-upgrade` hook";
  return "make the Job a hook, give it the sync options `Force=true,Replace=true`";
}

/** Whether the app deletes an object that it no longer renders. The bot's own sync never does. */
export function prunes(app: KubeObject, object: KubeObject): boolean {
  if (app.kind === "HelmRelease") return !annotationList(object, "helm.sh/resource-policy").includes("keep");
  if (!isArgo(app)) return at(app, "spec", "prune") === true && !hasFluxSetting(object, "prune", "disabled");
  const isKept = annotationList(object, "argocd.argoproj.io/sync-options").includes("Prune=false");
  return syncsByItself(app) && at(app, "spec", "syncPolicy", "automated", "prune") === true && !isKept;
}
