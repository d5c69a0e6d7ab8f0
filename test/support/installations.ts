// Builds the configuration of a bot that shares its cluster with others, with everything that has a name there.
import { alertsUserName, type Installation, watchesUserName } from "../../src/core/kube/installation.ts";

export const readLogs = `{ name: logs, title: Logs, rules: [{ apiGroups: [""], resources: [pods/log], verbs: [get] }]`;
export const everyKindOfRole = `${readLogs}, credential: [binding, token] }, { name: nodes, title: Nodes, clusterRole: view, scope: cluster }`;
export const asPeople = `, impersonation: { user: { claim: email, prefix: "oidc:" }, unlinked: { user: guest } }`;

export function installationConfig(
  installation: Installation,
  { roles = everyKindOfRole, mapping = asPeople, verbs = "restart, grant" } = {},
): string {
  return `${installation === undefined ? "" : `installation: ${installation}`}
clusters: [{ name: production, environment: production, inCluster: true${mapping} }]
channels: { approvals: "#a", audit: "#b" }
audit: { checkpoints: /var/lib/countersign-checkpoints }
accounts:
  - { name: watches, title: Watches, user: ${watchesUserName(installation)} }
  - { name: alerts, title: Alerts, user: ${alertsUserName(installation)} }
watches: { account: watches }
groups: [{ name: leads, members: [U024BE7LH, U024BE7LJ] }]
access: { roles: [${roles}] }
policy:
  rules:
    - { name: reads, when: { actions: read }, allow: true }
    - { name: changes, when: { verbs: [${verbs}] }, approvals: { from: leads, count: 1 } }
`;
}
