// Says which rights each kind gets that `init` opens beside the `--kinds`, and what those are worth to a thief of the token.

import { getOwn } from "../core/get-own.ts";

export interface AddedKind {
  /** Such as `secrets` or `roles.rbac.authorization.k8s.io`. */
  readonly resource: string;
  /** A namespace; `*` for wherever the bot works; "" for a cluster-scoped kind. */
  readonly scope: string;
}

/** As in `shop/secrets`, or `/namespaces` for a cluster-scoped kind. */
export const formatAddedKind = ({ scope, resource }: AddedKind): string => `${scope}/${resource}`;

/** Returns null if the text is not of that form. */
export function parseAddedKind(text: string): AddedKind | null {
  const [, scope, resource] = /^(\*|[a-z0-9-]*)\/([a-z0-9-]+(?:\.[a-z0-9-]+)*)$/.exec(text) ?? [];
  return scope === undefined || resource === undefined ? null : { scope, resource };
}

export const isInOneNamespace = ({ scope }: AddedKind): boolean => scope !== "*" && scope !== "";

export const roleResource = "roles.rbac.authorization.k8s.io";
export const roleBindingResource = "rolebindings.rbac.authorization.k8s.io";
export const clusterRoleResource = "clusterroles.rbac.authorization.k8s.io";
export const clusterRoleBindingResource = "clusterrolebindings.rbac.authorization.k8s.io";
const definitions = "customresourcedefinitions.apiextensions.k8s.io";

/** Deleting one of these deletes data. */
export const undeletedResources: readonly string[] = [
  "namespaces",
  "persistentvolumeclaims",
  "persistentvolumes",
  definitions,
];

/** A patch reads a Secret's values, or removes a namespace's Pod Security labels. So it is given for named namespaces only. */
export const createOnlyResources: readonly string[] = ["secrets", "namespaces"];

/** An object that equals the file needs only `get`, so an admin can apply one of these once. None holds a secret. */
export const comparedResources: Readonly<Record<"namespaced" | "cluster", readonly string[]>> = {
  namespaced: [roleResource, roleBindingResource, "resourcequotas", "limitranges"],
  cluster: [
    "namespaces",
    "persistentvolumes",
    "storageclasses.storage.k8s.io",
    "ingressclasses.networking.k8s.io",
    "priorityclasses.scheduling.k8s.io",
    clusterRoleResource,
    clusterRoleBindingResource,
    "mutatingwebhookconfigurations.admissionregistration.k8s.io",
    "validatingwebhookconfigurations.admissionregistration.k8s.io",
    definitions,
  ],
};

/** The RBAC verbs on this kind for a command that needs `wanted` on the kinds that it works on. */
export function addedVerbs(kind: AddedKind, wanted: readonly string[]): readonly string[] {
  const { resource } = kind;
  const writes = wanted.filter((verb) => verb !== "delete" || !undeletedResources.includes(resource));
  const creates = writes.includes("create");
  // `delete` needs `patch` only to recover from a deletion.
  if (wanted.includes("delete") && !writes.includes("delete") && !creates) return [];
  if (!createOnlyResources.includes(resource)) return ["get", "list", "watch", ...writes];

  if (!isInOneNamespace(kind)) return creates ? ["create"] : [];
  return creates || writes.includes("delete") ? ["get", ...writes] : [];
}

const aroundPolicy = "and so get around the admission policy";

/** Each completes “A thief of the bot's token can …”. */
const thiefGains: Readonly<Record<string, string>> = {
  serviceaccounts: "create an account whose name has rights or a cloud role already, and run a pod under it",
  persistentvolumeclaims: "order storage, and without the admission policy delete a claim by giving it a missing owner",
  "networkpolicies.networking.k8s.io": "open or cut traffic",
  namespaces: "create namespaces, whose names and labels may select rules",
  secrets: "create Secrets",
  [roleResource]: `put any right into a Role, and give it to whoever is bound to that Role, ${aroundPolicy}`,
  [roleBindingResource]: `give anybody any Role or the bot's own rights for good, ${aroundPolicy}`,
  [clusterRoleResource]: `add the bot's own rights to any ClusterRole or empty it, ${aroundPolicy}`,
  [clusterRoleBindingResource]: `give anybody the bot's own rights for good, ${aroundPolicy}`,
  persistentvolumes: `mount any path of a node through a volume, ${aroundPolicy}`,
  [definitions]: "change or break every custom kind",
  "mutatingwebhookconfigurations.admissionregistration.k8s.io": "read and alter all that is written to the cluster",
  "validatingwebhookconfigurations.admissionregistration.k8s.io": "read and block all that is written to the cluster",
};

export function describeThiefGain(kind: AddedKind): string {
  if (isInOneNamespace(kind) && kind.resource === "secrets") return "read, change and delete these Secrets";
  if (isInOneNamespace(kind) && kind.resource === "namespaces") return "remove their Pod Security labels";
  return getOwn(thiefGains, kind.resource) ?? "write them, and so do whatever their controller does for them";
}
