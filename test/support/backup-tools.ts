// Defines Velero's and CloudNativePG's kinds without their operators. Tests set each status themselves.
import type { JsonObject } from "../../demo/cluster/json.ts";

export const velero = "velero.io";
export const cnpg = "postgresql.cnpg.io";

function definition(group: string, kind: string): JsonObject {
  const names = { kind, singular: kind.toLowerCase(), plural: `${kind.toLowerCase()}s` };
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${names.plural}.${group}` },
    spec: { group, scope: "Namespaced", names, versions: [{ name: "v1", served: true, storage: true, schema }] },
  };
}

export const definitions = [
  ...["Schedule", "Backup"].map((kind) => definition(velero, kind)),
  ...["Cluster", "ScheduledBackup", "Backup"].map((kind) => definition(cnpg, kind)),
];

/** `path` is `namespace/Kind/name`. */
export function objectOf(
  group: string,
  path: string,
  { labels = {}, annotations = {}, ...rest }: JsonObject = {},
): JsonObject {
  const [namespace, kind, name] = path.split("/");
  return { apiVersion: `${group}/v1`, kind, metadata: { name, namespace, labels, annotations }, ...rest };
}

/** A Schedule `daily` and a Cluster `orders`, which `oidc:readers` may read. */
export function sourcesIn(namespace: string): readonly JsonObject[] {
  const apiGroup = "rbac.authorization.k8s.io";
  return [
    objectOf(velero, `${namespace}/Schedule/daily`, { spec: { template: { ttl: "72h" } } }),
    objectOf(cnpg, `${namespace}/Cluster/orders`, { spec: { backup: { volumeSnapshot: {} } } }),
    objectOf(apiGroup, `${namespace}/Role/backups`, {
      rules: [{ apiGroups: [velero, cnpg], resources: ["*"], verbs: ["get", "list"] }],
    }),
    objectOf(apiGroup, `${namespace}/RoleBinding/backups`, {
      roleRef: { apiGroup, kind: "Role", name: "backups" },
      subjects: [{ apiGroup, kind: "Group", name: "oidc:readers" }],
    }),
  ];
}
