// Checks that the Secret reader can read in its namespaces, and can neither write nor read the tokens of the bot or its grants.

import type { ClusterConfig } from "../../core/config/config.ts";
import type { Access } from "../../core/kube/access.ts";
import { botNamespaceName } from "../../core/kube/installation.ts";
import { secretReaderUser } from "../../core/kube/secret-reader.ts";
import type { InspectedCluster } from "../../integrations/kubernetes/inspect.ts";
import { accountNamespace } from "../bot-namespace.ts";
import { narrowestRights } from "../rbac/manifest.ts";
import { helmVerbsWithoutSecrets, nameHelmVerbsHint, secretReaderRule } from "../rbac/secret-reader.ts";
import { applyRbacHint, createReviews, expandRules, formatAccess, formatShortList } from "./access-reviews.ts";
import { type CheckContext, type Finding, fail, ok, warn } from "./finding.ts";
import { mayActAs } from "./impersonation.ts";

type Context = Pick<CheckContext, "clusters" | "config" | "botNamespaces">;

const writeRule = { ...secretReaderRule, verbs: ["create", "update", "patch", "delete"] };

export async function checkSecretReader(context: Context): Promise<readonly Finding[]> {
  const found = context.clusters.map(async (cluster) => {
    const settings = context.config.clusters.find(({ name }) => name === cluster.name);
    if (cluster.trouble !== null || settings?.secretReader === undefined) return [];
    return [await checkRights(context, cluster, settings.secretReader.namespaces), ...checkHelmRule(context, settings)];
  });
  return (await Promise.all(found)).flat();
}

async function checkRights(
  { config, botNamespaces }: Context,
  cluster: InspectedCluster,
  namespaces: readonly string[],
): Promise<Finding> {
  const topic = `Secret reader in ${cluster.name}`;
  const user = secretReaderUser(config.installation);
  const own =
    accountNamespace({ kind: "User", name: cluster.user ?? "" }) ??
    botNamespaces?.get(cluster.name) ??
    botNamespaceName(config.installation);
  if (namespaces.includes(own))
    return fail(topic, `${own} is the bot's namespace.`, "Take it out of secretReader.namespaces.");
  const reviews = createReviews({ ...cluster, may: (access) => cluster.may(access, user) });
  const readsIn = (namespace: string | null) => expandRules([secretReaderRule], namespace);
  const excessive = await reviews.allowed([
    ...[null, own, config.access.namespace].flatMap(readsIn),
    ...namespaces.flatMap((namespace) => expandRules([writeRule], namespace)),
  ]);
  if (excessive.length > 0)
    return fail(topic, `${user} may ${formatRights(excessive)}.`, "Delete the bindings that give it these rights.");
  if (!(await mayActAs(cluster, "users", user)))
    return fail(topic, `The bot may not impersonate ${user}.`, applyRbacHint(cluster));
  const missing = await reviews.denied(namespaces.flatMap(readsIn));
  if (missing.length > 0) return fail(topic, `${user} may not ${formatRights(missing)}.`, applyRbacHint(cluster));
  return ok(topic, `${user} may read all Secrets in ${formatShortList(namespaces)}.`);
}

const formatRights = (accesses: readonly Access[]): string =>
  formatShortList(accesses.map((access) => `${formatAccess(access)} in ${access.namespace ?? "all namespaces"}`));

function checkHelmRule({ config }: Context, cluster: ClusterConfig): readonly Finding[] {
  const unable = helmVerbsWithoutSecrets(narrowestRights(config, cluster));
  const saw = `No rule names ${unable.join(", ")}, so an approval can store a revision only with --kinds secrets.`;
  return unable.length === 0 ? [] : [warn(`Helm in ${cluster.name}`, saw, nameHelmVerbsHint)];
}
