// Says what `countersign rbac` needs to give an approved verb a right that it lacks.

import type { Access } from "../../core/kube/access.ts";

/** The approved groups of the verbs that work on the kinds of `--kinds`. */
const takesKinds = /:(apply|delete|patch|helm-[a-z]+)$/;
const clusterScoped = "--cluster-scoped beside any --namespaces";

/** The bot can't see the flags that its RBAC was printed with, so this names each one that the right depends on. */
export function formatRbacHint(cluster: string, approvedGroup: string, access: Access): string {
  const needs = listNeeds(approvedGroup, access).join(", and ");
  return `The bot's admin must install the output of countersign rbac --cluster ${cluster} again. It needs ${needs}. With --standing, you need this right yourself.`;
}

function listNeeds(approvedGroup: string, { group, resource, subresource, namespace }: Access): readonly string[] {
  const place = `${namespace} among any --namespaces`;
  if (resource === "secrets" && approvedGroup.includes(":helm-")) return ["a policy rule that names this verb", place];
  if (!takesKinds.test(approvedGroup) || subresource !== undefined) return [namespace === null ? clusterScoped : place];
  const kind = `${group === "" ? resource : `${resource}.${group}`} in --kinds`;
  if (resource === "nodes" && approvedGroup.endsWith(":patch")) return [kind, clusterScoped];
  return [kind, namespace === null ? "no --namespaces" : place];
}
