// Checks that watches can work: their account, the rules for it and for `watch`, and the rights in each cluster.

import { allowingRules, mayEverUse } from "../../approvals/policy/may-ever.ts";
import { accountPerson } from "../../core/account.ts";
import type { AccountConfig, Config } from "../../core/config/config.ts";
import { watchesUserName } from "../../core/kube/installation.ts";
import type { Cluster, Clusters } from "../../core/ports/clusters.ts";
import { watchRule } from "../../core/records/watch.ts";
import { isRefusal } from "../../core/refusal.ts";
import { resourceAccess } from "../../features/watches/model/reads.ts";
import { formatReadRule } from "../../features/watches/model/setup.ts";
import type { InspectedCluster } from "../../integrations/kubernetes/inspect.ts";
import { annotationRules } from "../../kubernetes/rbac-watches.ts";
import { withClusters } from "../clusters.ts";
import { applyRbacHint, createReviews, expandRules, formatAccess, formatShortList } from "./access-reviews.ts";
import { type Check, type Finding, ok, warn } from "./finding.ts";

/** At most this many namespaces are tried. An account that may read only in later ones gets a warning. */
const maxNamespacesTried = 100;

function watchAccounts({ accounts, watches }: Config): readonly AccountConfig[] {
  return accounts.filter(
    ({ name }) => name === watches.account || watches.channels.some((channel) => channel.account === name),
  );
}

export const checkWatchRules: Check = async ({ config }) => {
  const accounts = watchAccounts(config);
  const mayWatch = config.clusters.some(
    (cluster) => allowingRules(config.policy, { name: "watch", kind: "own" }, cluster).length > 0,
  );
  if (accounts.length === 0) return [];
  return [
    ...(mayWatch || config.watches.channels.length > 0
      ? []
      : [warn("watches", "No rule names the verb watch, so nobody can begin one.", `Add the rule ${watchRule}`)]),
    ...accounts
      .filter((account) => !mayEverUse(config.policy, "diagnose", "read", accountPerson(account, "UTC")))
      .map(({ name }) =>
        warn("watches", `No rule lets the account ${name} read.`, `Add the rule ${formatReadRule(name)}`),
      ),
  ];
};

export const checkWatches: Check = async ({ clusters, config }) => {
  const accounts = watchAccounts(config);
  const reached = clusters.filter(({ trouble }) => trouble === null);
  if (accounts.length === 0 || reached.length < clusters.length || reached.length === 0) return [];
  const findings = await withClusters(config, async ({ clusters: open }) => [
    await checkNamespaces(open, config),
    ...(await Promise.all(
      reached.map(async (inspected) => {
        const cluster = open.get(inspected.name);
        const found =
          cluster === null
            ? []
            : await Promise.all(accounts.map((account) => checkAccount(cluster, inspected, account, config)));
        return [...found, ...(await checkAnnotations(inspected, config))];
      }),
    )),
  ]);
  return findings.flat();
};

async function checkAccount(
  cluster: Cluster,
  inspected: InspectedCluster,
  account: AccountConfig,
  { installation }: Config,
): Promise<Finding> {
  const topic = `watches in ${inspected.name}`;
  const mayList = async (namespace: string | null): Promise<boolean> => {
    const answer = await cluster.mayDo(account, resourceAccess("pods", namespace));
    return !isRefusal(answer) && answer.allowed;
  };
  if (await mayList(null)) return ok(topic, `The account ${account.name} may read in all namespaces.`);
  const namespaces = await cluster.namespaces();
  const readable: string[] = [];
  for (const namespace of isRefusal(namespaces) ? [] : namespaces.slice(0, maxNamespacesTried))
    if (await mayList(namespace)) readable.push(namespace);
  if (readable.length > 0) return ok(topic, `The account ${account.name} may read in ${formatShortList(readable)}.`);
  const bindHint = `Bind a role to it: kubectl -n NAMESPACE create rolebinding watches --clusterrole view --user ${account.user}`;
  const fix = account.user === watchesUserName(installation) ? applyRbacHint(inspected) : bindHint;
  return warn(topic, `The account ${account.name} may list no pods, so its watches show nothing.`, fix);
}

/** A watch of a misspelt namespace would stay silent. A cluster that can't list its namespaces may have any. */
async function checkNamespaces(clusters: Clusters, { watches }: Config): Promise<readonly Finding[]> {
  const watched = watches.channels.flatMap(({ channel, watch }) => watch.map((entry) => ({ ...entry, channel })));
  if (watched.length === 0) return [];
  const listed = await Promise.all(
    clusters.all().map(async ({ name }) => ({ name, found: (await clusters.get(name)?.namespaces()) ?? [] })),
  );
  return watched.flatMap(({ channel, namespace, clusters: clusterNames }) => {
    const candidates = listed.filter(({ name }) => clusterNames?.includes(name) ?? true);
    if (namespace === undefined || candidates.some(({ found }) => isRefusal(found) || found.includes(namespace)))
      return [];
    const message = `There is no namespace ${namespace} in ${formatShortList(candidates.map(({ name }) => name))}.`;
    return [
      warn(`watches of ${channel}`, message, "Correct it under watches.channels, unless it is yet to be created."),
    ];
  });
}

async function checkAnnotations(cluster: InspectedCluster, { watches }: Config): Promise<readonly Finding[]> {
  const missing =
    watches.channels.length === 0 ? [] : await createReviews(cluster).denied(expandRules(annotationRules, null));
  if (missing.length === 0) return [];
  const message = `The bot may not ${missing.map(formatAccess).join(", ")}, so their annotations begin no watch.`;
  return [warn(`annotations in ${cluster.name}`, message, applyRbacHint(cluster))];
}
