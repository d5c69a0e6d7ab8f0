// Tells who is behind a subject of a binding: people, a service account, the bot, or Kubernetes itself. Pure.
// Only the subject's exact name decides. Anybody who writes a binding chooses its name and its labels.

import { type Json, type JsonObject, textAt } from "../../../core/json/json.ts";
import { approvedGroupPrefix, isApprovedGroup } from "../../../core/kube/approved-group.ts";
import { botNamespaceName, reaperObjectName } from "../../../core/kube/installation.ts";
import type { OwnNames } from "../../../core/ports/checks.ts";
import type { Right } from "./rights.ts";

export interface Subject {
  /** A service account is the user `system:serviceaccount:NAMESPACE:NAME`, however the binding spells it. */
  readonly kind: "User" | "Group";
  readonly name: string;
}

/** `everybody`: a group that nobody joins. `component`: by its name a part of the platform, which nothing proves. */
export type SubjectClass = "everybody" | "people" | "service-account" | "component";

export function readSubject(subject: Json, bindingNamespace: string | null): Subject {
  const [kind, name] = [textAt(subject, "kind"), textAt(subject, "name")];
  if (kind !== "ServiceAccount") return { kind: kind === "Group" ? "Group" : "User", name };
  return { kind: "User", name: `system:serviceaccount:${textAt(subject, "namespace") || bindingNamespace}:${name}` };
}

export function parseServiceAccount(user: string): { readonly namespace: string; readonly name: string } | null {
  const [, namespace, name] = /^system:serviceaccount:([^:]+):([^:]+)$/.exec(user) ?? [];
  return namespace === undefined || name === undefined ? null : { namespace, name };
}

export function classifySubject({ kind, name }: Subject, role: string): SubjectClass {
  if (kind === "Group" ? /^system:((un)?authenticated|serviceaccounts)$/.test(name) : name === "system:anonymous")
    return "everybody";
  if (kind === "Group" ? name.startsWith("system:serviceaccounts:") : parseServiceAccount(name) !== null)
    return "service-account";
  const isPlatformName = /^(system|eks):/.test(name) || (kind === "Group" && isApprovedGroup(name));
  // Distributions give names such as system:admin to people's certificates.
  return isPlatformName && !["cluster-admin", "admin", "edit"].includes(role) ? "component" : "people";
}

/** The groups of accounts are not among these, because people may be in them too. */
export function isBot({ kind, name }: Subject, { botUser, accounts, installation }: OwnNames): boolean {
  if (kind === "Group") return name.startsWith(approvedGroupPrefix(installation));
  return name === botUser || accounts.some(({ user }) => user === name);
}

/** The chart names the reaper after its release, so it is also recognized by its rights: it only removes grants. */
export function isReaper(
  { kind, name }: Subject,
  held: { readonly rights: readonly Right[]; readonly namespace: string | null },
  { installation, botUser, grantsNamespace }: OwnNames,
): boolean {
  const account = parseServiceAccount(name);
  const home = parseServiceAccount(botUser)?.namespace ?? botNamespaceName(installation);
  const usualName = reaperObjectName(installation);
  const hasName =
    account === null
      ? name === usualName
      : account.namespace === home && account.name.endsWith(usualName.replace("countersign", ""));
  const removed = [
    "rolebindings",
    "clusterrolebindings",
    ...(held.namespace === grantsNamespace ? ["serviceaccounts", "secrets"] : []),
  ];
  return (
    kind === "User" &&
    hasName &&
    held.rights.every(({ verb, resource }) => verb === "delete" && removed.includes(resource))
  );
}

const controlPlaneUsers = ["kube-controller-manager", "kube-scheduler", "kube-proxy", "apiserver"].map(
  (name) => `system:${name}`,
);

/** Source: kubernetes plugin/pkg/auth/authorizer/rbac/bootstrappolicy, 1.36. A later one is listed as a service account. */
const controllers: ReadonlySet<string> = new Set([
  ...`attachdetach certificate clusterrole-aggregation cronjob daemon-set deployment device-taint-eviction disruption
  endpoint endpointslice endpointslicemirroring ephemeral-volume expand job namespace node podgroup-protection
  pv-protection pvc-protection replicaset replication resource-claim resourcepoolstatusrequest resourcequota route
  selinux-warning service service-account service-cidrs statefulset storage-version-migrator ttl ttl-after-finished
  validatingadmissionpolicy-status volumeattributesclass-protection leader-election`
    .split(/\s+/)
    .map((name) => `${name}-controller`),
  ...`bootstrap-signer cloud-provider generic-garbage-collector horizontal-pod-autoscaler kube-controller-manager
  kube-apiserver-serving-clustertrustbundle-publisher kube-scheduler legacy-service-account-token-cleaner
  persistent-volume-binder pod-garbage-collector podcertificaterequestcleaner root-ca-cert-publisher
  storage-version-garbage-collector token-cleaner`.split(/\s+/),
]);

/** `system:masters` passes without any binding, so no change of a binding would help. A note names it. */
export function isKubernetes({ kind, name }: Subject, binding: JsonObject): boolean {
  const role = textAt(binding, "roleRef", "name");
  if (kind === "Group") return name === "system:masters" || (name === "system:nodes" && role === "system:node");
  const account = parseServiceAccount(name);
  if (account === null) return controlPlaneUsers.includes(name);
  const hasOwnRole = role === `system:controller:${account.name}` || role.startsWith("system::leader-locking-");
  return account.namespace === "kube-system" && controllers.has(account.name) && hasOwnRole;
}
