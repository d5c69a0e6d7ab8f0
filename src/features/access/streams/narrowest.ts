// Lists the configured roles with which a kubectl line works, the narrowest first.

import { readRoleRules } from "../../../changes/grants/catalogue-role.ts";
import type { ClusterNames } from "../../../core/kube/access.ts";
import { expandRules } from "../../../core/kube/compare-rules.ts";
import type { RightsRule } from "../../../core/kube/rights.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { Credential, RoleConfig } from "../../../core/records/access.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { ruleCovers } from "../../../kubernetes/who-can.ts";
import { allowsChanges } from "../model/enforced.ts";
import { findMissingRights, type StreamRights } from "../model/stream-rights.ts";

export interface ServingRole {
  readonly role: RoleConfig;
  readonly rules: readonly RightsRule[];
  readonly credential: Credential;
  /** Where it is granted. null: in the whole cluster. */
  readonly namespace: string | null;
}

/** If none serves and a role could not be read, returns why. */
export async function listServingRoles(
  cluster: Cluster,
  roles: readonly RoleConfig[],
  { rights, names }: { readonly rights: StreamRights; readonly names: ClusterNames | null },
): Promise<readonly ServingRole[] | Refusal> {
  const serving: ServingRole[] = [];
  let unread: Refusal | null = null;
  for (const role of roles.filter(({ allowStreams }) => allowStreams)) {
    const namespace = role.scope === "cluster" ? null : rights.stream.namespace;
    const rules = await readRoleRules(cluster, role, namespace);
    if (isRefusal(rules)) {
      unread ??= rules;
      continue;
    }
    for (const credential of role.credentials) {
      const holder = { rules, namespace, names: credential === "token" ? null : names };
      const missing = await findMissingRights(cluster, rights, holder);
      if (isRefusal(missing)) return missing;
      if (missing.length === 0) serving.push({ role, rules, credential, namespace });
    }
  }
  return serving.length === 0 && unread !== null ? unread : serving.toSorted(byBreadth);
}

export function byBreadth(a: ServingRole, b: ServingRole): number {
  const other = measureBreadth(b);
  const differences = measureBreadth(a).map((value, at) => value - (other[at] ?? 0));
  return differences.find((difference) => difference !== 0) ?? 0;
}

/** A wildcard counts as this many rights, and a right on one name as that fraction of one. */
const wildcardWeight = 100;

/** The measures in the order of their weight. */
function measureBreadth({ rules, namespace }: ServingRole): readonly number[] {
  const has = (verb: string, resource: string) => rules.some((rule) => ruleCovers(rule, { verb, group: "", resource }));
  const weights = expandRules(rules, namespace).map(({ verb, group, resource, name }) => {
    const wildcards = [verb, group, resource].filter((word) => word === "*").length;
    return { verb, weight: wildcardWeight ** (wildcards - Number(name !== undefined)) };
  });
  const sum = (some: typeof weights): number => some.reduce((total, { weight }) => total + weight, 0);
  return [
    Number(namespace === null),
    Number(allowsChanges(rules)),
    Number(has("get", "secrets") || has("list", "secrets")),
    sum(weights.filter(({ verb }) => !["get", "list", "watch"].includes(verb))),
    sum(weights),
  ];
}
