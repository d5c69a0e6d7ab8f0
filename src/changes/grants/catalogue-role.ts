// Looks up a configured access role, and reads the current rules of its role in the cluster.

import { rulesOf, sameRules } from "../../core/kube/compare-rules.ts";
import { type RightsRule, streamingResources } from "../../core/kube/rights.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { AccessConfig, RoleConfig } from "../../core/records/access.ts";
import { isRecordedRole } from "../../core/records/recorded-access.ts";
import { isRefusal, type Refusal, refuse, withCorrection, withWrongValue } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";

export function findAccessRole(catalogue: AccessConfig, name: string): RoleConfig | Refusal {
  const found = catalogue.roles.find((role) => role.name === name);
  if (found !== undefined) return found;
  const names = catalogue.roles.map((role) => role.name);
  if (names.length === 0)
    return withWrongValue(name, {
      ...refuse(
        "no-such-role",
        `There is no role “${name}”: no roles are configured.`,
        "The bot's admin adds one with `countersign init --add access`, or under access.roles in the configuration.",
      ),
      byOthers: true,
    });
  const suggestions = nearest(name, names);
  return withCorrection(
    { value: name, guesses: suggestions },
    refuse(
      "no-such-role",
      `There is no role “${name}”.`,
      suggestions.length > 0 ? `Did you mean ${suggestions.join(" or ")}?` : `Roles are ${names.join(", ")}.`,
    ),
  );
}

/**
 * Reads the role's rules from the cluster. Refuses if they differ from the catalogue, or allow streams without
 * `allowStreams`.
 */
export async function readRoleRules(
  cluster: Cluster,
  role: RoleConfig,
  namespace: string | null,
): Promise<readonly RightsRule[] | Refusal> {
  const resource = role.bound.kind === "ClusterRole" ? "clusterroles" : "roles";
  const kind = await cluster.kindOf(`${resource}.rbac.authorization.k8s.io`);
  if (isRefusal(kind)) return kind;
  const roleNamespace = role.bound.kind === "ClusterRole" ? null : namespace;
  const live = await cluster.read({
    cluster: cluster.info.name,
    kind,
    namespace: roleNamespace,
    name: role.bound.name,
  });
  if (isRefusal(live)) return live;
  if (live === null) return refuseMissingRole(cluster, role, namespace);
  const rules = rulesOf(live);
  if (role.rules !== null && (!sameRules(rules, role.rules) || live.aggregationRule !== undefined))
    return refuse(
      "role-differs",
      `${role.bound.kind} ${role.bound.name} on ${cluster.info.name} has other rights than access.roles lists for ${role.name}.`,
      "Somebody changed one of them. The bot's admin must apply the role's manifest again.",
    );
  const streams = role.allowStreams || isRecordedRole(role) ? [] : streamingResources(rules);
  if (streams.length === 0) return rules;
  return refuse(
    "open-streams",
    `${role.name} allows ${streams.join(", ")}. An open session would outlive the grant.`,
    "The bot's admin removes these rights from the role, or sets allowStreams for it.",
  );
}

function refuseMissingRole(cluster: Cluster, role: RoleConfig, namespace: string | null): Refusal {
  const where = role.bound.kind === "Role" ? `${namespace} on ${cluster.info.name}` : cluster.info.name;
  const hint =
    role.rules === null
      ? "The bot's admin must correct access.roles, or create the role in the cluster."
      : "The bot's admin must apply the role manifests to the cluster.";
  return refuse("role-differs", `There is no ${role.bound.kind} ${role.bound.name} in ${where}.`, hint);
}
