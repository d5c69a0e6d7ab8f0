// Checks that the bot can revoke grants in each cluster with its own rights, since the grantee may be gone by then.

import type { Access } from "../../core/kube/access.ts";
import type { AccessConfig } from "../../core/records/access.ts";
import { grantedRoles } from "../../features/access/model/manifests.ts";
import type { InspectedCluster } from "../../integrations/kubernetes/inspect.ts";
import { type Check, type Finding, fail, ok } from "./finding.ts";

export const checkGrantEnds: Check = async ({ clusters, config }) => {
  const granted = grantedRoles(config.access);
  if (granted.clusterRoles.length + granted.roles.length + granted.wide.length === 0) return [];
  const impersonating = clusters.filter(({ name, trouble }) => {
    const cluster = config.clusters.find((entry) => entry.name === name);
    return trouble === null && cluster?.impersonation !== undefined;
  });
  return Promise.all(impersonating.map((cluster) => checkCluster(cluster, config.access)));
};

/** The admin chooses the namespaces of bindings, so only objects with a fixed location are checked. */
function rightsToEndGrants(access: AccessConfig): readonly Access[] {
  const { wide, accounts } = grantedRoles(access);
  const bindings = { group: "rbac.authorization.k8s.io", resource: "clusterrolebindings", namespace: null };
  const getAndDelete = (target: Omit<Access, "verb">): readonly Access[] => [
    { ...target, verb: "get" },
    { ...target, verb: "delete" },
  ];
  return [
    ...(wide.length === 0 ? [] : getAndDelete(bindings)),
    ...(accounts === null
      ? []
      : ["serviceaccounts", "secrets"].flatMap((resource) =>
          getAndDelete({ group: "", resource, namespace: accounts }),
        )),
  ];
}

async function checkCluster(cluster: InspectedCluster, access: AccessConfig): Promise<Finding> {
  const topic = `ends of grants in ${cluster.name}`;
  const needed = rightsToEndGrants(access);
  const results = await Promise.all(needed.map(async (access) => ({ access, may: await cluster.may(access) })));
  const lacking = results.filter(({ may }) => may !== true).map(({ access }) => formatAccess(access));
  if (lacking.length === 0) return ok(topic, "The bot can end grants there.");
  return fail(
    topic,
    `The bot has no permission to: ${lacking.join(", ")}.`,
    `Only the reaper would end grants there, and grants with a token can't be made. To print the missing RBAC: countersign rbac --cluster ${cluster.name}`,
  );
}

function formatAccess({ verb, resource, namespace }: Access): string {
  return `${verb} ${resource}${namespace === null ? "" : ` in ${namespace}`}`;
}
