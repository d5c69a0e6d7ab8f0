// Checks that the bot may impersonate its configured accounts in each cluster.

import type { Config } from "../../core/config/config.ts";
import type { InspectedCluster } from "../../integrations/kubernetes/inspect.ts";
import { accountNames, writingAccounts } from "../../kubernetes/rbac-accounts.ts";
import { applyRbacHint } from "./access-reviews.ts";
import { type Check, type Finding, fail, ok } from "./finding.ts";
import { mayActAs } from "./impersonation.ts";

const requestKey = "countersign.dev/request";

export const checkAccounts: Check = async ({ clusters, config }) => {
  if (config.accounts.length === 0) return [];
  const reachable = clusters.filter(({ trouble }) => trouble === null);
  return Promise.all(reachable.map((cluster) => checkCluster(cluster, config)));
};

async function checkCluster(cluster: InspectedCluster, config: Config): Promise<Finding> {
  const topic = `accounts in ${cluster.name}`;
  const names = accountNames(config.accounts);
  const permissions = [
    ...names.users.map((name) => ({ says: `user ${name}`, may: mayActAs(cluster, "users", name) })),
    ...names.groups.map((name) => ({ says: `group ${name}`, may: mayActAs(cluster, "groups", name) })),
    ...(writingAccounts(config).length === 0
      ? []
      : [{ says: `userextras/${requestKey}`, may: mayImpersonateRequestExtra(cluster) }]),
  ];
  const results = await Promise.all(permissions.map(async ({ says, may }) => ((await may) ? [] : [says])));
  const missing = results.flat();
  if (missing.length === 0) return ok(topic, "The bot may act as its accounts.");
  return fail(
    topic,
    `The bot may not impersonate ${missing.join(", ")}, so what runs as an account is refused.`,
    applyRbacHint(cluster),
  );
}

async function mayImpersonateRequestExtra(cluster: InspectedCluster): Promise<boolean> {
  const extra = { group: "authentication.k8s.io", resource: "userextras", subresource: requestKey };
  return (await cluster.may({ verb: "impersonate", ...extra, namespace: null })) === true;
}
