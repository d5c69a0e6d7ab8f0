// Roles whose effect is easy to misjudge, with the ways that each opens. The real authorizer is asked about them too.
import type { JsonObject } from "../../../src/core/json/json.ts";

export const rbac = "rbac.authorization.k8s.io";

/** Each argument is a list with spaces. `core` is the group "". */
export const rule = (groups: string, resources: string, verbs: string, resourceNames?: string[]): JsonObject => ({
  apiGroups: groups.split(" ").map((group) => (group === "core" ? "" : group)),
  resources: resources.split(" "),
  verbs: verbs.split(" "),
  ...(resourceNames && { resourceNames }),
});

export const role = (name: string, rules: readonly JsonObject[], namespace?: string): JsonObject => ({
  apiVersion: `${rbac}/v1`,
  kind: namespace === undefined ? "ClusterRole" : "Role",
  metadata: { name, ...(namespace && { namespace }) },
  rules,
});

export const user = (name: string): JsonObject => ({ apiGroup: rbac, kind: "User", name });
export const group = (name: string): JsonObject => ({ apiGroup: rbac, kind: "Group", name });
export const account = (namespace: string, name: string): JsonObject => ({ kind: "ServiceAccount", namespace, name });

/** `place` is `NAME` or `NAMESPACE/NAME`. */
export function binding(place: string, clusterRole: string, subjects: readonly JsonObject[], labels = {}): JsonObject {
  const [name, namespace] = place.split("/").toReversed();
  return {
    apiVersion: `${rbac}/v1`,
    kind: namespace === undefined ? "ClusterRoleBinding" : "RoleBinding",
    metadata: { name: name ?? "", labels, ...(namespace && { namespace }) },
    roleRef: { apiGroup: rbac, kind: "ClusterRole", name: clusterRole },
    subjects,
  };
}

/** A way with `?` is limited to named objects. The last column is for a RoleBinding, where that gives less. */
export const trickyRoles: readonly [what: string, rule: JsonObject, ways: string, inNamespace?: string][] = [
  ["reading pods and logs", rule("core", "pods pods/log", "get list watch"), ""],
  ["list on Secrets", rule("core", "secrets", "list"), "secrets"],
  ["watch on Secrets", rule("core", "secrets", "watch"), "secrets"],
  ["list on one Secret", rule("core", "secrets", "list", ["db"]), "secrets?"],
  ["list on the empty name", rule("core", "secrets", "list", [""]), "secrets"],
  ["Secrets of another group", rule("apps", "secrets", "get"), ""],
  ["a verb in capitals", rule("core", "secrets", "GET"), ""],
  ["get on everything", rule("*", "*", "get"), "kubelet exec secrets forward", "exec secrets forward"],
  ["get on exec", rule("core", "pods/exec", "get"), "exec"],
  ["create on attach", rule("core", "pods/attach", "create"), "exec"],
  ["exec of any resource", rule("*", "*/exec", "create"), "exec"],
  ["pods/*, which is no wildcard", rule("core", "pods/*", "*"), ""],
  ["exec in one pod", rule("core", "pods/exec", "create", ["db"]), "exec?"],
  ["ephemeral containers", rule("core", "pods/ephemeralcontainers", "patch"), "exec"],
  ["reading ephemeral containers", rule("core", "pods/ephemeralcontainers", "get"), ""],
  ["get on nodes/proxy", rule("core", "nodes/proxy", "get"), "kubelet", ""],
  ["port-forward", rule("core", "pods/portforward", "create"), "forward"],
  ["creating Jobs", rule("batch", "jobs", "create"), "change pods"],
  ["creating a pod of one name", rule("core", "pods", "create", ["db"]), ""],
  ["patching one Deployment", rule("apps", "deployments", "patch", ["db"]), "change? pods?"],
  ["deleting pods", rule("core", "pods", "deletecollection"), "change"],
  ["evicting", rule("core", "pods/eviction", "create"), "change"],
  ["scaling anything", rule("*", "*/scale", "update"), "change"],
  ["patching nodes", rule("core", "nodes", "patch"), "change", ""],
  ["deleting the namespace", rule("core", "namespaces", "delete"), "change"],
  ["events and leases", rule("core coordination.k8s.io", "events leases", "*"), ""],
  ["impersonating groups", rule("core", "groups", "impersonate"), "impersonate", ""],
  ["constrained impersonation", rule("authentication.k8s.io", "users", "impersonate:user-info"), "impersonate", ""],
  ["impersonating service accounts", rule("core", "serviceaccounts", "impersonate"), "accounts"],
  ["a token of one account", rule("core", "serviceaccounts/token", "create", ["db"]), "accounts?"],
  ["bind", rule(rbac, "clusterroles", "bind"), "escalate"],
  ["escalate on ClusterRoles", rule(rbac, "clusterroles", "escalate"), "escalate", ""],
  ["approving certificates", rule("certificates.k8s.io", "*/approval", "update"), "certificates", ""],
  ["deleting webhooks", rule("admissionregistration.k8s.io", "*", "delete"), "admission", ""],
];
