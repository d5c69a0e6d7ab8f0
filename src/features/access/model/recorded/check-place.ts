// Checks that the bot could open recorded shells for a person in a namespace, so that no grant promises what can't be.

import { readRoleRules } from "../../../../changes/grants/catalogue-role.ts";
import type { Access, ClusterNames } from "../../../../core/kube/access.ts";
import { isBotNamespace } from "../../../../core/kube/bot-pods.ts";
import { expandRules } from "../../../../core/kube/compare-rules.ts";
import type { RightsRule } from "../../../../core/kube/rights.ts";
import type { Cluster } from "../../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../../../core/refusal.ts";
import type { Enforced } from "../enforced.ts";
import { refuseWithoutImpersonation } from "../grantee.ts";
import type { Grants, RecordedWish } from "../port.ts";

export interface RecordedPlace {
  readonly rules: readonly RightsRule[];
  readonly enforced: Enforced;
}

export async function checkRecordedPlace(
  grants: Grants,
  cluster: Cluster,
  wish: RecordedWish,
): Promise<RecordedPlace | Refusal> {
  const { role, namespace } = wish;
  const { name } = cluster.info;
  const group = grants.recordedGroup(name, role.name);
  if (group === null) return refuseWithoutImpersonation(name);

  const closed = await checkNotBotNamespace(grants, cluster, namespace);
  if (closed !== null) return closed;

  const rules = await readRoleRules(cluster, role, namespace);
  if (isRefusal(rules)) return rules;

  const lacking =
    (await checkGroupBound(cluster, wish, { rules, group })) ?? (await checkSeesPods(cluster, wish, rules));
  if (lacking !== null) return lacking;

  const enforced = await grants.enforcement(name, namespace);
  if (enforced.refusesRecorded !== true || !enforced.streams.includes(namespace)) return { rules, enforced };

  const message = `Enforcement in ${namespace} would refuse recorded shells.`;
  const hint = "The bot's admin must apply countersign rbac --enforce again. countersign doctor says more.";
  return { ...refuse("cluster-forbids", message, hint), byOthers: true };
}

/** Each shell's pod is checked too, for the parts of a bot that stand elsewhere. */
export async function checkNotBotNamespace(
  { catalogue }: Grants,
  cluster: Cluster,
  namespace: string,
): Promise<Refusal | null> {
  const botUser = (await cluster.botNames?.())?.user ?? "";
  const isOwn = namespace === catalogue.namespace || botUser.startsWith(`system:serviceaccount:${namespace}:`);
  if (!isOwn && !isBotNamespace(namespace)) return null;

  return refuse(
    "denied-by-policy",
    `No shell opens in ${namespace}, which belongs to a Countersign bot. It could get around the approvals there.`,
    "No rule changes that. The bot's admin can use kubectl.",
  );
}

/** The bot finds a shell's pod with the holder's own rights. */
async function checkSeesPods(
  cluster: Cluster,
  { role, namespace, names }: RecordedWish,
  rules: readonly RightsRule[],
): Promise<Refusal | null> {
  const name = rules[0]?.resourceNames[0];
  const access: Access = { verb: "get", group: "", resource: "pods", namespace, ...(name && { name }) };
  const answer = await cluster.mayDo(names, access);
  if (isRefusal(answer)) return answer;
  if (answer.allowed) return null;

  return refuse(
    "cluster-forbids",
    `${role.name} needs a holder who may read the pods in ${namespace}, and ${names.user} may not.`,
    "First request a role that reads them: `/ops help grant`",
  );
}

async function checkGroupBound(
  cluster: Cluster,
  { role, namespace, names }: RecordedWish,
  { rules, group }: { readonly rules: readonly RightsRule[]; readonly group: string },
): Promise<Refusal | null> {
  const subject: ClusterNames = { user: names.user, groups: [...names.groups, group] };

  for (const access of expandRules(rules, namespace)) {
    const answer = await cluster.mayDo(subject, access);
    if (isRefusal(answer)) return answer;
    if (answer.allowed) continue;

    const { name } = cluster.info;
    const message = `${name} does not let the bot open the shells of ${role.name} in ${namespace}.`;
    const hint = `The bot's admin must apply countersign rbac --cluster ${name} again, with ${namespace} in any --namespaces and without --standing.`;
    return { ...refuse("cluster-forbids", message, hint), byOthers: true };
  }
  return null;
}
