// Seeds the rights that the demo's company has not removed yet, which `checks bypass` finds. Nobody signs in with them.
import type { JsonObject } from "../json.ts";

const apiGroup = "rbac.authorization.k8s.io";

function binding(
  name: string,
  role: string,
  to: { readonly namespace?: string; readonly subject: JsonObject },
): JsonObject {
  const { namespace, subject } = to;
  return {
    apiVersion: `${apiGroup}/v1`,
    kind: namespace === undefined ? "ClusterRoleBinding" : "RoleBinding",
    metadata: { name, ...(namespace !== undefined && { namespace }) },
    roleRef: { apiGroup, kind: "ClusterRole", name: role },
    subjects: [subject],
  };
}

const group = (name: string): JsonObject => ({ apiGroup, kind: "Group", name });

export const leftoverRights: readonly JsonObject[] = [
  binding("first-admins", "cluster-admin", { subject: group("acme:first-admins") }),
  {
    apiVersion: `${apiGroup}/v1`,
    kind: "ClusterRole",
    metadata: { name: "acme:debug" },
    rules: [{ apiGroups: [""], resources: ["pods", "pods/log", "pods/exec"], verbs: ["get", "list"] }],
  },
  binding("contractors", "acme:debug", { namespace: "data", subject: group("acme:contractors") }),
  binding("release-pipeline", "edit", {
    namespace: "shop",
    subject: { kind: "ServiceAccount", namespace: "shop", name: "release-pipeline" },
  }),
];
