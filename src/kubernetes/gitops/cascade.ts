// Says what a GitOps controller deletes when its app is deleted.
// Sources: Argo CD's `shouldBeDeleted`, and `finalizerShouldDeleteResources` of Flux's kustomize-controller.

import { type AnyKind, type Kube, listAt, mapAt, textAt } from "../../core/kube/fields.ts";
import type { GitOpsApp } from "../../core/kube/gitops-shapes.ts";
import { isArgo } from "./app.ts";
import { isApplicationSet } from "./argo-owners.ts";

export function deletesDeployed(app: Kube<GitOpsApp>): boolean {
  // It owns its Applications. Each of them decides about its own objects.
  if (isApplicationSet(app)) return true;
  if (isArgo(app))
    return listAt(app, "metadata", "finalizers").some((name) =>
      String(name).startsWith("resources-finalizer.argocd.argoproj.io"),
    );
  const { suspend, prune, deletionPolicy = "MirrorPrune" } = mapAt(app, "spec");
  if (suspend === true) return false;
  return (
    app.kind === "HelmRelease" || (deletionPolicy === "MirrorPrune" ? prune === true : deletionPolicy !== "Orphan")
  );
}

/** Whether its controller deletes, unasked, what is no longer in the source. */
export const prunes = (app: Kube<GitOpsApp>): boolean =>
  app.kind === "HelmRelease" ||
  (isArgo(app) ? mapAt(app, "spec", "syncPolicy", "automated") : mapAt(app, "spec")).prune === true;

/** Whether the object stays although its app deletes what it deploys. */
export function outlivesApp(app: Kube<GitOpsApp>, object: Kube<AnyKind>): boolean {
  const annotation = (key: string): string => textAt(object, "metadata", "annotations", key);
  if (app.kind === "Kustomization")
    return ["prune", "reconcile"]
      .map((name) => `kustomize.toolkit.fluxcd.io/${name}`)
      .some((key) => [annotation(key), textAt(object, "metadata", "labels", key)].includes("disabled"));
  // Helm reads its annotation from the release's manifest, so the live object proves nothing.
  if (!isArgo(app)) return false;
  const isKept = syncOptionsOf(object).includes("Delete=false") || annotation("helm.sh/resource-policy") === "keep";
  return isKept || object.kind === "CustomResourceDefinition";
}

/** Whether the object stays although the source of its app, which prunes, no longer has it. */
export function escapesPruning(app: Kube<GitOpsApp>, object: Kube<AnyKind>): boolean {
  return isArgo(app) ? syncOptionsOf(object).includes("Prune=false") : outlivesApp(app, object);
}

function syncOptionsOf(object: Kube<AnyKind>): readonly string[] {
  return textAt(object, "metadata", "annotations", "argocd.argoproj.io/sync-options").split(/\s*,\s*/);
}
