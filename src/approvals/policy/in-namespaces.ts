// Puts objects without a namespace into those that they belong to, so that rules on `namespaces` hold for them:
// a Namespace into itself, a ClusterRoleBinding into every namespace, and a PersistentVolume into that of its claim.

import type { AffectedPlace } from "../../core/policy/affected.ts";
import type { Place } from "../../core/policy/policy.ts";

const clusterRoleBinding = "clusterrolebinding.rbac.authorization.k8s.io";
const clusterRoleBindings = "clusterrolebindings.rbac.authorization.k8s.io";

/** It reads nothing from a cluster, so it also holds for `can-i`, `policy why` and stored requests. */
export function placeInNamespaces(place: Place): readonly AffectedPlace[] {
  const { kind, name, system } = place;
  // A place without a name and a namespace may be in any namespace already.
  if (system !== undefined || name === "") return [];

  const operation = place.operation === "delete" ? "delete" : "update";
  if (kind === clusterRoleBinding) {
    const everywhere = { namespace: null, isInEveryNamespace: true } as const;
    return [{ ...place, ...everywhere, operation, resource: clusterRoleBindings, original: place }];
  }
  if (kind !== "namespace") return placeAtClaims(place);

  const inItself: AffectedPlace = { ...place, operation, resource: "namespaces", namespace: name };
  // Its deletion stands for that of its contents, even if nobody has listed them. So every rule is asked again.
  return [operation === "delete" ? inItself : { ...inItself, original: place }];
}

export function placeAtClaims(place: Place): readonly AffectedPlace[] {
  const operation = place.operation === "delete" ? "delete" : "update";
  return (place.claims ?? []).map((claim) => ({
    ...place,
    namespace: claim.namespace,
    // Only a place without a name may be in any namespace.
    name: claim.namespace === null ? "" : place.name,
    claims: [claim],
    operation,
    resource: "persistentvolumes",
    original: place,
  }));
}
