// Writes the lines of an RBAC summary about all who get rights besides the bot.

import type { ClusterConfig, Config } from "../../core/config/config.ts";
import { alertsUserOf, watchesUserOf } from "../../core/kube/installation.ts";
import { catalogueRules, endRules } from "../../kubernetes/rbac.ts";
import { isForChart } from "./install.ts";
import type { Rights } from "./options.ts";

export function accountRights({ accounts, installation }: Config, { isOfInit }: Rights): string {
  const has = (name: string) => accounts.some(({ user }) => user === name);
  const [watches, alerts] = [watchesUserOf(installation), alertsUserOf(installation)];
  return [
    has(watches) ? ` ${watches} may read what diagnose reads, logs included, and no Secrets.` : "",
    has(alerts) && isOfInit ? ` ${alerts} has the ClusterRole view, which reads logs and no Secrets.` : "",
  ].join("");
}

export function grantLines(cluster: ClusterConfig, rights: Rights): readonly string[] {
  const { namespaces, accounts, cluster: wide } = endRules(rights);
  const bindings = [...namespaces, ...wide].flatMap(({ resources }) => resources).join(" and ");
  if (bindings === "")
    return [
      "Temporary access: none, so there is no namespace for grants, and no reaper once earlier grants have ended.",
    ];
  const roles = catalogueRules(rights).flatMap(({ resourceNames = [] }) => resourceNames);
  const ofTokens =
    accounts.length === 0 ? "" : `, and serviceaccounts and secrets in the namespace ${rights.granted.accounts}`;
  const readers = cluster.impersonation === undefined ? "" : " Everybody (system:authenticated) may read these roles.";
  const installed = isForChart(cluster, rights)
    ? "the chart installs it, with a service account of its own."
    : `it is not in this file. To print it: countersign rbac --cluster ${cluster.name} --reaper IMAGE${rights.kubectl ? " --kubectl" : ""}.`;
  return [
    `Temporary access: to the roles ${roles.join(", ")}. To end it, the bot may delete any ${bindings}${ofTokens}.${readers}`,
    `Reaper: ${installed} It may list and delete all ${bindings} in the cluster, not only those of grants${ofTokens}.`,
  ];
}
