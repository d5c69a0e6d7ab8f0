// Says whether the cluster would take the reverse of an update. No dry run can tell, since it would have to start from
// the changed object. The update has passed its own, so what is left are the fields that change in one direction only.

import { sameJson } from "../core/json/digest.ts";
import { at, type Json, listAt, mapAt, textAt } from "../core/json/json.ts";
import { kindTitle, type Locator, resourceName } from "../core/kube/kube.ts";
import { parseQuantity } from "./quantity.ts";

export interface Update {
  readonly object: Locator;
  readonly before: Json;
  readonly after: Json;
}

export type Reversal =
  | { readonly kind: "accepted" }
  /** `why` is a clause, such as "a volume can't shrink". */
  | { readonly kind: "refused"; readonly why: string }
  /** A custom resource's schema or webhook may forbid the way back, and so may a field that is not listed here. */
  | { readonly kind: "unknown" };

export function judgeReversal(update: Update): Reversal {
  if (update.before === null || update.after === null) return { kind: "accepted" };

  const why = findOneWayChange(update);
  if (why !== null) return { kind: "refused", why };
  return changesOnlyTwoWayFields(update) ? { kind: "accepted" } : { kind: "unknown" };
}

/** For the end of an undo's description. Empty if nothing is in doubt. */
export function formatDoubt(updates: readonly Update[]): string {
  return updates.some((update) => judgeReversal(update).kind === "unknown") ? ", if the cluster accepts that" : "";
}

/** Fields of `spec` that stay as they are once they have a value. Source: the Validate…Update functions of pkg/apis/core. */
const setOnce: Readonly<Record<string, readonly string[]>> = {
  nodes: ["podCIDR", "podCIDRs", "providerID"],
  persistentvolumeclaims: ["volumeName", "storageClassName"],
  persistentvolumes: ["nodeAffinity"],
  pods: ["activeDeadlineSeconds"],
};

function findOneWayChange(update: Update): string | null {
  const { object, before, after } = update;
  const resource = resourceName(object);
  const title = `${kindTitle(object.kind)} ${object.name}`;

  const isSet = (field: string): boolean =>
    at(before, "spec", field) === undefined && at(after, "spec", field) !== undefined;
  const field = setOnce[resource]?.find(isSet);
  if (field !== undefined) return `${field} of ${title} can't be removed once it is set`;

  switch (resource) {
    case "configmaps":
    case "secrets":
      return at(after, "immutable") === true && at(before, "immutable") !== true ? `${title} stays immutable` : null;
    case "persistentvolumeclaims":
      return requestedBytes(after) > requestedBytes(before) ? "a volume can't shrink" : null;
    case "pods":
      return findOneWayPodChange(update);
    case "customresourcedefinitions.apiextensions.k8s.io":
      return storesNewVersion(update) ? `${title} can't drop a version that it has stored objects in` : null;
    default:
      return null;
  }
}

function requestedBytes(claim: Json): number {
  return parseQuantity(String(at(claim, "spec", "resources", "requests", "storage"))) ?? 0;
}

function findOneWayPodChange({ before, after }: Update): string | null {
  const growth = (field: string): number => listAt(after, "spec", field).length - listAt(before, "spec", field).length;
  if (growth("tolerations") > 0) return "a pod can't lose a toleration";
  if (growth("schedulingGates") < 0) return "a pod can't get a scheduling gate back";

  const hasOtherDeadline = at(before, "spec", "activeDeadlineSeconds") !== at(after, "spec", "activeDeadlineSeconds");
  return hasOtherDeadline ? "a pod's deadline can't be extended" : null;
}

function storesNewVersion({ before, after }: Update): boolean {
  const known = listAt(before, "spec", "versions").map((version) => textAt(version, "name"));
  const stored = listAt(after, "spec", "versions").find((version) => at(version, "storage") === true);
  return stored !== undefined && !known.includes(textAt(stored, "name"));
}

/** Each field of these kinds changes in both directions, or in neither. */
const twoWayKinds: readonly string[] = [
  ...["configmaps", "secrets", "serviceaccounts", "resourcequotas", "limitranges", "endpoints", "namespaces"],
  ...["deployments.apps", "statefulsets.apps", "daemonsets.apps", "replicasets.apps", "cronjobs.batch"],
  ...["horizontalpodautoscalers.autoscaling", "poddisruptionbudgets.policy"],
  ...["ingresses", "ingressclasses", "networkpolicies"].map((resource) => `${resource}.networking.k8s.io`),
  ...["roles", "rolebindings", "clusterroles", "clusterrolebindings"].map((one) => `${one}.rbac.authorization.k8s.io`),
  ...["storageclasses.storage.k8s.io", "priorityclasses.scheduling.k8s.io"],
];

/** Of other kinds, the fields of `spec` that do. A Service of another type gives up addresses that may be taken later. */
const twoWayFields: Readonly<Record<string, readonly string[]>> = {
  "jobs.batch": ["parallelism", "suspend"],
  nodes: ["taints", "unschedulable"],
  persistentvolumes: ["persistentVolumeReclaimPolicy", "mountOptions"],
  pods: ["containers", "initContainers"],
  services: [
    ...["selector", "ports", "externalName", "externalIPs", "loadBalancerSourceRanges", "publishNotReadyAddresses"],
    ...["sessionAffinity", "sessionAffinityConfig", "internalTrafficPolicy", "externalTrafficPolicy"],
  ],
};

function changesOnlyTwoWayFields({ object, before, after }: Update): boolean {
  const resource = resourceName(object);
  if (twoWayKinds.includes(resource)) return true;

  const outsideSpec = differingKeys(before, after).filter((key) => !["metadata", "spec", "status"].includes(key));
  const inSpec = differingKeys(at(before, "spec"), at(after, "spec"));
  return outsideSpec.length === 0 && inSpec.every((field) => twoWayFields[resource]?.includes(field));
}

function differingKeys(one: Json | undefined, other: Json | undefined): readonly string[] {
  return Object.keys({ ...mapAt(one), ...mapAt(other) }).filter((key) => !sameJson(at(one, key), at(other, key)));
}
