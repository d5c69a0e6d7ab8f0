// Checks that each cluster has the recorded roles, and lets the bot open their shells.

import type { Config } from "../../core/config/config.ts";
import { listAt, textAt } from "../../core/json/json.ts";
import { rulesOf, sameRules } from "../../core/kube/compare-rules.ts";
import { isRecordedRole } from "../../core/records/recorded-access.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { InspectedCluster } from "../../integrations/kubernetes/inspect.ts";
import { clusterRole, rbac } from "../../kubernetes/rbac-objects.ts";
import type { RecordedRole } from "../../kubernetes/rbac-recorded.ts";
import { narrowestRights } from "../rbac/manifest.ts";
import { applyRbacHint, expandRules, formatShortList } from "./access-reviews.ts";
import { type Check, type Finding, fail, ok, warn } from "./finding.ts";
import { mayActAs } from "./impersonation.ts";

/** Each costs an access review. */
const maxNamespaces = 200;

export const checkRecordedRoles: Check = async ({ clusters, config }) => {
  const reachable = clusters.filter(({ trouble }) => trouble === null);
  return Promise.all(
    reachable.flatMap((cluster) => listRecordedRoles(config, cluster.name).map((role) => checkRole(cluster, role))),
  );
};

/** Returns the recorded roles that `countersign rbac` prints for the cluster. */
export function listRecordedRoles(config: Config, name: string): readonly RecordedRole[] {
  const cluster = config.clusters.find((one) => one.name === name);
  if (cluster === undefined || !config.access.roles.some(isRecordedRole)) return [];
  return narrowestRights(config, cluster).recorded ?? [];
}

async function checkRole(cluster: InspectedCluster, role: RecordedRole): Promise<Finding> {
  const topic = `role ${role.name} in ${cluster.name}`;
  const hint = applyRbacHint(cluster);

  const live = await cluster.read(`/apis/${rbac}/v1/clusterroles/${role.clusterRole}`);
  if (live === null || isRefusal(live))
    return fail(topic, `The ClusterRole ${role.clusterRole} is missing, or can't be read.`, hint);
  if (live.aggregationRule !== undefined || !sameRules(rulesOf(live), rulesOf(clusterRole("", role.rules))))
    return fail(topic, `The ClusterRole ${role.clusterRole} has other rights than access.roles lists.`, hint);
  if (!(await mayActAs(cluster, "groups", role.group)))
    return fail(topic, `The bot has no permission to impersonate the group ${role.group}.`, hint);

  if (await mayOpenShells(cluster, role, null))
    return ok(topic, "The cluster lets the bot open its shells in every namespace.");

  const namespaces = await findNamespaces(cluster, role);
  if (namespaces.length > 0)
    return ok(topic, `The cluster lets the bot open its shells in ${formatShortList(namespaces)}.`);

  const saw = `No binding of ${role.clusterRole} to the group ${role.group} was found.`;
  return warn(topic, saw, `Only people who may run kubectl exec themselves can get the role. ${hint}`);
}

async function mayOpenShells(
  cluster: InspectedCluster,
  role: RecordedRole,
  namespace: string | null,
): Promise<boolean> {
  const [access] = expandRules(role.rules, namespace);
  return access !== undefined && (await cluster.may(access, role.group, [role.group])) === true;
}

async function findNamespaces(cluster: InspectedCluster, role: RecordedRole): Promise<readonly string[]> {
  const list = await cluster.read(`/api/v1/namespaces?limit=${maxNamespaces}`);
  const found: string[] = [];

  for (const item of isRefusal(list) ? [] : listAt(list, "items")) {
    const name = textAt(item, "metadata", "name");
    if (await mayOpenShells(cluster, role, name)) found.push(name);
  }
  return found;
}
