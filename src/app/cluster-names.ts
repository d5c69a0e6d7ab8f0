// Gives a linked person's user and groups in a cluster as impersonation sends them, for use in role bindings.
import type { Config } from "../core/config/config.ts";
import type { ClusterNames } from "../core/kube/access.ts";
import type { Person } from "../core/person.ts";
import { isRefusal } from "../core/refusal.ts";
import { clusterIdentityOf } from "../integrations/kubernetes/impersonate.ts";

/** Null for a person who is not signed in, and if the cluster's configuration maps nobody. */
export function clusterNamesIn(config: Config): (person: Person, cluster: string) => ClusterNames | null {
  return (person, name) => {
    const mapping = config.clusters.find((cluster) => cluster.name === name)?.impersonation;
    if (person.link === undefined || mapping === undefined) return null;
    const who = clusterIdentityOf(name, mapping, { kind: "person", person, role: null });
    return who === null || isRefusal(who) ? null : { user: who.user, groups: who.groups };
  };
}
