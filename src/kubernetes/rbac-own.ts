// Generates the RBAC objects of a bot that impersonates no people, and so reads and writes with its own account.

import type { JsonObject } from "../core/json/json.ts";
import { botObjectName } from "../core/kube/installation.ts";
import {
  approvedRoles,
  botSubject,
  cacheRules,
  catalogueRules,
  endRules,
  mergeRules,
  type RbacInput,
  reviewRule,
  type WriteInput,
} from "./rbac.ts";
import {
  clusterRole,
  clusterRoleBinding,
  namespaceObject,
  type Rule,
  type ScopedRules,
  scopedRbacObjects,
} from "./rbac-objects.ts";

export interface ReadRule extends Rule {
  readonly isClusterScoped: boolean;
}

export type OwnRbacInput = WriteInput &
  Pick<RbacInput, "bot" | "namespaces" | "watchesSecrets" | "watchesApps" | "commits"> & {
    readonly reads: readonly ReadRule[];
  };

/** The rights for reads and calls. The caches' rights come on top. */
function ownRules(input: WriteInput & Pick<OwnRbacInput, "reads">): ScopedRules {
  const writes = [...approvedRoles(input).map(({ rules }) => rules), endRules(input)];
  const catalogue = catalogueRules(input);
  const reads = (isWide: boolean) => input.reads.filter(({ isClusterScoped }) => isClusterScoped === isWide);
  return {
    namespaces: mergeRules([...reads(false), ...writes.flatMap(({ namespaces }) => namespaces)]),
    accounts: mergeRules(writes.flatMap(({ accounts }) => accounts)),
    cluster: mergeRules([
      ...reads(true),
      ...writes.flatMap(({ cluster }) => cluster),
      // The bot asks the cluster whether a grant works, and whether it has ended.
      ...(catalogue.length === 0 ? [] : [...catalogue, reviewRule]),
    ]),
  };
}

/** The ClusterRole has the name that it has with impersonation, so that a later `kubectl apply` takes these rights away. */
export function ownRbacObjects(input: OwnRbacInput): readonly JsonObject[] {
  const rules = ownRules(input);
  const name = botObjectName(input.installation);
  const subject = botSubject(input.bot);
  const { accounts } = input.granted;
  const [clusterWide, namespaced] = input.namespaces === null ? [rules.namespaces, []] : [[], rules.namespaces];
  return [
    ...(accounts === null ? [] : [namespaceObject(accounts)]),
    clusterRole(name, mergeRules([...cacheRules(input), ...rules.cluster, ...clusterWide])),
    clusterRoleBinding(name, name, subject),
    ...scopedRbacObjects(
      botObjectName(input.installation, "own"),
      { namespaces: namespaced, accounts: rules.accounts, cluster: [] },
      { places: { namespaces: input.namespaces, accounts }, subject },
    ),
  ];
}
