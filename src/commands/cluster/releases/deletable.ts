// Decides which objects an undo or --prune may delete. It deletes nothing that may hold data, or that is still in use.

import { listAt, textAt } from "../../../core/json/json.ts";
import { type KubeObject, type Locator, pathOf } from "../../../core/kube/kube.ts";
import { roleForVerb } from "../../../core/kube/role.ts";
import { isOfKind } from "../../../core/records/applied-release.ts";
import type { ObjectChange } from "../../../core/records/object-change.ts";
import { controllerReference } from "../../../kubernetes/gitops/claimed-owners.ts";
import { jobStatus } from "../../../kubernetes/job-status.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { noNeighbours } from "../../../kubernetes/live/neighbours.ts";
import { normalizeObject } from "../../../kubernetes/normalise.ts";
import { ownershipFacts } from "../../../kubernetes/ownership.ts";

/** Any other kind may hold data, or its controller may delete some with it. */
const kindsWithoutData: readonly string[] = [
  ...["deployments", "statefulsets", "daemonsets", "replicasets"].map((resource) => `${resource}.apps`),
  ...["jobs.batch", "cronjobs.batch", "pods", "services", "configmaps", "serviceaccounts"],
  ...["horizontalpodautoscalers.autoscaling", "poddisruptionbudgets.policy", "rollouts.argoproj.io"],
  ...["ingresses.networking.k8s.io", "networkpolicies.networking.k8s.io", "httproutes.gateway.networking.k8s.io"],
  ...["roles", "rolebindings", "clusterroles", "clusterrolebindings"].map((one) => `${one}.rbac.authorization.k8s.io`),
  ...["servicemonitors", "podmonitors", "prometheusrules"].map((resource) => `${resource}.monitoring.coreos.com`),
];

export const mayHoldData = (ref: Pick<Locator, "kind">): boolean => !isOfKind(ref, ...kindsWithoutData);

export const holdsDataReason = "it may hold data";

export function isOwnedByTool(object: KubeObject): boolean {
  return ownershipFacts(object, "", noNeighbours).some(({ kind }) => kind === "gitops-owns" || kind === "helm-owns");
}

/** Returns a clause that says why the object must stay whatever uses it, or null. */
export function findReasonToKeep({ ref, object }: Live): string | null {
  if (mayHoldData(ref)) return holdsDataReason;
  if (textAt(object, "spec", "persistentVolumeClaimRetentionPolicy", "whenDeleted") === "Delete")
    return "its claims would be deleted with it";
  if (controllerReference(object) !== undefined) return "it has a controller";
  if (isMarkedToKeep(object)) return "an annotation says to keep it";
  if (isOwnedByTool(object)) return "Argo CD, Flux or Helm owns it";
  if (isOfKind(ref, "jobs.batch") && jobStatus(object).kind === "running") return "it has not finished";
  return null;
}

function isMarkedToKeep(object: KubeObject): boolean {
  const annotation = (key: string): string => textAt(object, "metadata", "annotations", key);
  return (
    annotation("helm.sh/resource-policy").trim().toLowerCase() === "keep" ||
    annotation("kustomize.toolkit.fluxcd.io/prune") === "disabled" ||
    /\b(?:Prune|Delete)=false\b/.test(annotation("argocd.argoproj.io/sync-options"))
  );
}

export const isBeingDeleted = (object: KubeObject): boolean => textAt(object, "metadata", "deletionTimestamp") !== "";

export const isOwnedBy = (object: KubeObject, uid: string): boolean =>
  listAt(object, "metadata", "ownerReferences").some((owner) => textAt(owner, "uid") === uid);

/** The policy decides it as `delete`, so it is sent with that verb's role. */
export function releaseDeletion({ ref, object }: Live): ObjectChange {
  return {
    kind: "object",
    object: ref,
    operation: "delete",
    role: roleForVerb("delete"),
    call: {
      method: "DELETE",
      path: pathOf(ref),
      query: {},
      contentType: "application/json",
      body: { apiVersion: "v1", kind: "DeleteOptions", propagationPolicy: "Background" },
      guard: "delete-preconditions",
    },
    before: normalizeObject(object),
  };
}
