// Runs `checks bypass`: reads a cluster's RBAC, enforcement and grants with a fixed number of lists.

import { isRefusal } from "../../../core/refusal.ts";
import { counted } from "../../../core/text/plural.ts";
import type { CheckContext, Verdict } from "../../../core/verbs/check.ts";
import { scopeIn } from "../../../kubernetes/live/cluster-scope.ts";
import {
  type ClusterCheckContext,
  inClusters,
  listReadable,
  mapWithYield,
} from "../../../kubernetes/live/in-clusters.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { checkOutsideChanges } from "./changes.ts";
import { readEnforcement } from "./enforced.ts";
import { createHolderFinder, trustedNamespaces } from "./holders.ts";
import { toVerdicts } from "./rows.ts";

const maxGrants = 5_000;
const [rbac, admission] = ["rbac.authorization.k8s.io", "admissionregistration.k8s.io"];

const limits: readonly Verdict[] = [
  "RBAC does not show who is in a group. Certificates of the group system:masters pass without any binding.",
  "It does not show rights from a cloud: EKS access entries, GKE's IAM roles, Azure RBAC for AKS. Nor who can push to Git, or sign in to a node.",
  "The steps to remove these rights: docs/security/remove-standing-access.md",
].map((note) => ({ note }));

export async function runBypassCheck(context: CheckContext): Promise<readonly Verdict[]> {
  const check = inClusters(async (here) => (await Promise.all([checkRights(here), checkOutsideChanges(here)])).flat());
  return [...limits, ...(await check(context))];
}

interface Listing {
  readonly items: readonly Live[];
  readonly gaps: readonly string[];
}

const merge = (listings: readonly Listing[]): Listing => ({
  items: listings.flatMap(({ items }) => items),
  gaps: listings.flatMap(({ gaps }) => gaps),
});

async function listIn(
  here: ClusterCheckContext,
  namespace: string | null,
  resources: readonly string[],
): Promise<Listing> {
  const there = { ...here, namespace, scope: scopeIn(here.cluster, namespace) };
  return merge(await Promise.all(resources.map((resource) => listReadable(there, resource))));
}

function checkWhoCan({ ports, cluster }: ClusterCheckContext, namespace: string | null): string | null {
  const flags = { cluster: cluster.info.name, ...(namespace === null ? {} : { namespace }) };
  const denied = ports.checks.denies("who-can", [scopeIn(cluster, namespace)], flags);
  return denied && `rights${namespace === null ? "" : ` in ${namespace}`}: ${denied}`;
}

async function listRbacIn(here: ClusterCheckContext, namespace: string | null): Promise<Listing> {
  const denied = checkWhoCan(here, namespace);
  return denied === null
    ? listIn(here, namespace, [`roles.${rbac}`, `rolebindings.${rbac}`])
    : { items: [], gaps: [denied] };
}

async function listGrants({ ports }: ClusterCheckContext) {
  const denied = ports.checks.denies("grants", []);
  if (denied !== null) return { grants: [], gaps: [`Grants are shown like other bindings. ${denied}`] };
  const grants = await ports.grants.list({ states: ["planned", "active", "ending"], limit: maxGrants });
  return { grants, gaps: grants.length === maxGrants ? [`Only the newest ${maxGrants} grants were read.`] : [] };
}

async function checkRights(here: ClusterCheckContext): Promise<readonly Verdict[]> {
  const { ports, cluster, namespace } = here;
  const denied = checkWhoCan(here, namespace);
  if (denied !== null) return [{ unchecked: denied }];
  const [kinds, own] = await Promise.all([cluster.kinds(), ports.checks.ownNames(cluster.info.name)]);
  if (isRefusal(kinds)) return [{ unchecked: kinds.message }];
  const namespaces = namespace === null ? [null] : [...new Set([namespace, ...trustedNamespaces(own).keys()])];
  const [{ grants, gaps: grantGaps }, policies, ...lists] = await Promise.all([
    listGrants(here),
    listIn(here, null, [`validatingadmissionpolicies.${admission}`, `validatingadmissionpolicybindings.${admission}`]),
    listIn(here, null, [`clusterroles.${rbac}`, `clusterrolebindings.${rbac}`]),
    ...namespaces.map((name) => listRbacIn(here, name)),
  ]);
  const { items, gaps } = merge(lists);
  const isBinding = ({ ref }: Live): boolean => ref.kind.kind.endsWith("Binding");
  const roles = new Map(
    items.filter((item) => !isBinding(item)).map(({ ref, object }) => [`${ref.namespace ?? ""}/${ref.name}`, object]),
  );
  const enforcement = readEnforcement(
    policies.items.map(({ object }) => object),
    own,
  );
  const facts = { namespace, kinds, roles, own, grants, enforcement };
  const found = await mapWithYield(items.filter(isBinding), createHolderFinder(facts));
  // Where every role was read, a binding without its role gives nothing.
  const withoutRole = gaps.length === 0 ? 0 : found.filter((holders) => holders === null).length;
  const unchecked = [
    ...gaps,
    ...(withoutRole > 0 ? [`${counted(withoutRole, "binding names", "bindings name")} a role that was not read.`] : []),
    ...(own.botUser === "" ? ["The cluster did not tell the bot's own name, so the bot may be listed too."] : []),
    ...policies.gaps.map((gap) => `Enforcement is not counted. ${gap}`),
    ...grantGaps,
  ];
  return [
    ...toVerdicts(
      found.flatMap((holders) => holders ?? []),
      facts,
    ),
    ...unchecked.map((reason) => ({ unchecked: reason })),
    ...(policies.gaps.length > 0 ? [] : enforcement.describe(namespace)),
  ];
}
