// Reads what a role would give in each namespace of a grant, and checks that one grant can cover them all.

import { readRoleRules } from "../../../changes/grants/catalogue-role.ts";
import type { ClusterNames } from "../../../core/kube/access.ts";
import { sameRules } from "../../../core/kube/compare-rules.ts";
import type { RightsRule } from "../../../core/kube/rights.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { credentials, type Grant, type PlannedAccess, type RoleConfig } from "../../../core/records/access.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { namespacesOf } from "../../../core/verbs/more-namespaces.ts";
import type { Target } from "../../../core/verbs/params.ts";
import { describeLimits, type Enforced } from "./enforced.ts";
import { isSameBindingGrant } from "./grant-overlap.ts";
import type { Grants } from "./port.ts";
import { findGainedRights, type GainedRights, withAdmittedStreams } from "./rights.ts";

/** What one binding of a grant gives. */
export interface GrantScope {
  /** null: the whole cluster. */
  readonly namespace: string | null;
  readonly gained: GainedRights;
  readonly enforced: Enforced;
}

interface Wish {
  readonly role: RoleConfig;
  readonly rules: readonly RightsRule[];
  readonly namespaces: readonly (string | null)[];
  readonly names: ClusterNames;
  readonly lasting: readonly Grant[];
  /** The approved plan lists the gains already. */
  readonly hasGains: boolean;
}

/** Only a role that is granted by a binding in a namespace, or has `operate`, can have several of them. */
export function checkTakesNamespaces(role: RoleConfig, args: { on?: Target; run: unknown }): Refusal | null {
  // The stored command for a role in another system has no place.
  if (args.on === undefined || namespacesOf(args.on).length < 2) return null;

  const isBound = credentials.some((one) => role.credentials.includes(one)) && role.bound.kind !== "membership";
  if ((!isBound && role.operate === undefined) || role.scope !== "namespace")
    return refuse("wrong-kind", `${role.name} can't be granted in several namespaces at once.`, "Name one place.");
  if (args.run === undefined) return null;
  return refuse("bad-argument", "--run is for a grant in one namespace.", "Leave it out, or name one namespace.");
}

/** A plan has one list of rules, and a Role of one name may have other rules in each namespace. */
export async function readSharedRules(
  cluster: Cluster,
  role: RoleConfig,
  [first = null, ...others]: readonly (string | null)[],
): Promise<readonly RightsRule[] | Refusal> {
  const rules = await readRoleRules(cluster, role, first);
  if (isRefusal(rules) || role.bound.kind === "ClusterRole") return rules;

  for (const namespace of others) {
    const there = await readRoleRules(cluster, role, namespace);
    if (isRefusal(there)) return there;
    if (!sameRules(rules, there)) {
      const message = `Role ${role.bound.name} has other rights in ${namespace} than in ${first}.`;
      return refuse("role-differs", message, "Request a grant for each of these namespaces.");
    }
  }
  return rules;
}

export async function readScopes(
  grants: Grants,
  cluster: Cluster,
  { role, rules, namespaces, names, lasting, hasGains }: Wish,
): Promise<readonly GrantScope[] | Refusal> {
  const scopes: GrantScope[] = [];
  for (const namespace of namespaces) {
    const wanted = { role: role.name, cluster: cluster.info.name, namespace };
    const same = lasting.find((other) => isSameBindingGrant(other, wanted, names.user)) ?? null;
    const gained = await findGainedRights(cluster, names, { rules, namespace, lasting, same, stopsAtFirst: hasGains });
    if (isRefusal(gained)) return gained;

    const enforced = await grants.enforcement(cluster.info.name, namespace);
    scopes.push({ namespace, enforced, gained: withAdmittedStreams(gained, { rules, enforced, same }) });
  }
  return scopes;
}

/**
 * Right before a grant is written, only its need is checked again. The list of gains is outside the digest, and costs an
 * access review for each right. Returns null if the list is about other rights or another user.
 */
export function findApprovedGains(
  approved: PlannedAccess | undefined,
  { rules, names }: Pick<Wish, "rules" | "names">,
): readonly string[] | null {
  const isSame = approved?.probe?.subject.user === names.user && sameRules(approved.rules, rules);
  return isSame ? approved.gains : null;
}

/** A line names its namespaces, unless it holds for all of them. */
export function listGains(scopes: readonly GrantScope[]): readonly string[] {
  const gains = scopes.flatMap(({ namespace, gained }) => gained.lines.map((line) => ({ namespace, line })));
  return [...Map.groupBy(gains, ({ line }) => line)].map(([line, found]) =>
    found.length >= scopes.length ? line : `${line}, new only in ${found.map(({ namespace }) => namespace).join(", ")}`,
  );
}

export function listLimits(rules: readonly RightsRule[], all: readonly Enforced[]): readonly string[] {
  return [...new Set(all.flatMap((enforced) => describeLimits(rules, enforced)))];
}
