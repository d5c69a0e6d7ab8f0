// Decides whether a person may learn which workload a freeze holds.

import { resourceName } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import type { FreezeSubject } from "../../core/ports/freezes.ts";
import { isRefusal } from "../../core/refusal.ts";
import { mayShow, type ReadContext } from "./may-read.ts";

/** Both the policy and the cluster must let the person see it. The workload need not exist. */
export async function maySeeFreeze(deps: ReadContext, person: Person, freeze: FreezeSubject): Promise<boolean> {
  const { scope, workload, by } = freeze;
  if (workload === undefined || by?.userId === person.account.userId) return true;
  // Such an account reads for people who may have fewer rights.
  if (person.runsAs?.readsFor !== undefined) return false;
  const cluster = deps.clusters.as({ kind: "person", person, role: null }).get(scope.clusters[0] ?? "");
  const kinds = (await cluster?.kinds("last")) ?? [];
  const kind = isRefusal(kinds) ? undefined : kinds.find((one) => resourceName({ kind: one }) === workload.resource);
  if (cluster === null || kind === undefined) return false;
  const namespace = scope.namespaces[0] ?? "";
  const object = { cluster: cluster.info.name, kind, namespace, name: workload.name, uid: "" };
  if (!mayShow(deps, person, { kind: "object", object })) return false;
  return (await cluster.mayRead({ verb: "list", group: kind.group, resource: kind.resource, namespace })) === true;
}
