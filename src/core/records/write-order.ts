// Ranks the objects of a release by their kinds. Those of one rank don't need each other in order to be stored.

import type { Locator } from "../kube/kube.ts";
import { isOfKind } from "./applied-release.ts";

/** What pods need in order to start, each before what refers to it. */
const earlyKinds: readonly (readonly string[])[] = [
  ["namespaces", "customresourcedefinitions.apiextensions.k8s.io"],
  [
    ...["resourcequotas", "limitranges", "priorityclasses.scheduling.k8s.io", "storageclasses.storage.k8s.io"],
    ...["serviceaccounts", "roles.rbac.authorization.k8s.io", "clusterroles.rbac.authorization.k8s.io"],
  ],
  [
    ...["rolebindings.rbac.authorization.k8s.io", "clusterrolebindings.rbac.authorization.k8s.io"],
    ...["secrets", "configmaps", "persistentvolumes", "networkpolicies.networking.k8s.io"],
  ],
  ["persistentvolumeclaims", "services"],
];

/** The rank of workloads, and of all other kinds that need not come first. */
export const lateRank = earlyKinds.length;

export function rankOfKind(object: Pick<Locator, "kind">): number {
  const rank = earlyKinds.findIndex((kinds) => isOfKind(object, ...kinds));
  return rank === -1 ? lateRank : rank;
}
