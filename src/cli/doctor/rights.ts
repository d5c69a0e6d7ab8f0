// Asks each cluster for the rights that `countersign rbac` prints, and reports those that are missing or too wide.

import type { ClusterConfig, Config } from "../../core/config/config.ts";
import type { Access } from "../../core/kube/access.ts";
import { isRefusal } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import type { InspectedCluster } from "../../integrations/kubernetes/inspect.ts";
import { cacheRules, writeRules } from "../../kubernetes/rbac.ts";
import type { Rule } from "../../kubernetes/rbac-objects.ts";
import { withClusters } from "../clusters.ts";
import { narrowestRights } from "../rbac/manifest.ts";
import { basicReads } from "../rbac/verbs.ts";
import { type Check, type Finding, fail, ok, warn } from "./finding.ts";
import { applyRbac, briefly, createReviews, expandRules, formatAccess, type Reviews } from "./reviews.ts";

export const checkRights: Check = async ({ clusters, config }) => {
  const found = clusters.map((cluster) => {
    const settings = config.clusters.find(({ name }) => name === cluster.name);
    if (cluster.trouble !== null || settings === undefined) return [];
    return settings.impersonation === undefined ? ownRights(config, settings, cluster) : watchRights(cluster);
  });
  return (await Promise.all(found)).flat();
};

const rule = (group: string, resources: readonly string[], verbs: readonly string[]): Rule => ({
  apiGroups: [group],
  resources,
  verbs,
});

/** Without ConfigMaps, Certificates and Rollouts the bot works, and says what it can't see. */
const watched = expandRules(cacheRules({ watchesSecrets: false }), null).filter(
  ({ resource }) => !["configmaps", "certificates", "rollouts"].includes(resource),
);

/** Rights that an impersonating bot does not need, and that would help a thief of its token. */
const excessive = expandRules(
  [
    rule("", ["secrets"], ["get", "list", "delete"]),
    rule("", ["serviceaccounts/token"], ["create"]),
    rule("apps", ["deployments"], ["patch", "delete"]),
    rule("", ["pods/exec"], ["create"]),
  ],
  null,
);

/** These are checked without a name, so an allowed answer covers every name. */
const impersonated = expandRules([rule("", ["users", "groups", "serviceaccounts"], ["impersonate"])], null);

const named = (accesses: readonly Access[]): readonly string[] => [...new Set(accesses.map(formatAccess))];

/** Where people act with their own rights, the bot needs only what its caches hold. `impersonation.ts` checks the rest. */
async function watchRights(cluster: InspectedCluster): Promise<readonly Finding[]> {
  const reviews = createReviews(cluster);
  const [needed, beyond] = await Promise.all([reviews.denied(watched), reviews.allowed(excessive).then(named)]);
  const what = `rights in ${cluster.name}`;
  const findings = needed.length === 0 ? [] : [cannotWork(cluster, needed)];
  if (await watchesSecrets(reviews, beyond))
    findings.push(ok(what, "RBAC OK: watch permissions only. The bot may also watch Secrets, to show their changes."));
  else if (beyond.length > 0)
    findings.push(
      warn(
        what,
        `The bot has rights that it does not need: ${beyond.join(", ")}.`,
        `Remove them. ${applyRbac(cluster)}`,
      ),
    );
  return findings.length > 0 ? findings : [ok(what, "RBAC OK: watch permissions only.")];
}

/** `countersign rbac --watch-secrets` grants exactly list and watch, so that pair is deliberate. */
async function watchesSecrets(reviews: Reviews, beyond: readonly string[]): Promise<boolean> {
  if (beyond.join() !== "list secrets") return false;
  return (await reviews.allowed(expandRules([rule("", ["secrets"], ["watch"])], null))).length > 0;
}

function cannotWork(cluster: InspectedCluster, missing: readonly Access[]): Finding {
  return fail(
    `rights in ${cluster.name}`,
    `The bot has no permission to ${briefly(named(missing))}.`,
    applyRbac(cluster),
  );
}

async function ownRights(config: Config, settings: ClusterConfig, cluster: InspectedCluster): Promise<Finding[]> {
  const reviews = createReviews(cluster);
  const rights = narrowestRights(config, settings);
  const namespaces = await configuredNamespaces(config, settings, reviews);
  // One manifest binds the same role in each of its namespaces.
  const [namespace = null] = namespaces;
  const ofReads = (reads: typeof basicReads) =>
    reads.flatMap((one) => expandRules([one], one.isClusterScoped ? null : namespace));
  const needed = await reviews.denied([...watched, ...ofReads(basicReads).filter(isBasic)]);
  const lacking = await Promise.all(
    rights.verbs.map(async ({ name, reads, access }) => {
      const writes = writeRules(access, { ...rights, clusterScoped: namespace === null });
      const missing = await reviews.denied([
        ...expandRules(writes.namespaces, namespace),
        ...expandRules(writes.accounts, rights.granted.accounts),
        ...expandRules(writes.cluster, null),
        ...ofReads(reads),
      ]);
      return { name, missing };
    }),
  );
  const short = lacking.filter(({ missing }) => missing.length > 0);
  const what = `rights in ${cluster.name}`;
  const where = namespace === null ? "" : `, in ${briefly(namespaces)}`;
  const everybody = named(await reviews.allowed(impersonated));
  return [
    needed.length > 0
      ? cannotWork(cluster, needed)
      : short.length > 0
        ? warn(
            what,
            `The policy allows ${counted(short.length, "verb")} that the cluster would refuse in whole or in part: ${briefly(short.map(({ name }) => name))}. The bot has no permission to ${briefly(named(short.flatMap(({ missing }) => missing)))}.`,
            applyRbac(cluster),
          )
        : ok(what, `RBAC OK: the bot has the permissions that countersign rbac prints for this policy${where}.`),
    ...(everybody.length === 0
      ? []
      : [
          fail(
            `impersonation in ${cluster.name}`,
            `The bot can act as anybody: ${everybody.join(", ")}, without resourceNames.`,
            "An attacker who controls the bot would be cluster admin. Remove impersonate, and * as a verb, from its roles, or limit them by resourceNames.",
          ),
        ]),
  ];
}

/** The rights that every plan needs. Hand-written roles have no more than these. */
function isBasic({ verb, resource }: Access): boolean {
  const isWorkload = ["deployments", "statefulsets", "daemonsets", "pods"].includes(resource);
  return verb === "list" || (verb === "get" && isWorkload);
}

/** The namespaces to which `--namespaces` has limited the bot. Empty if it may read in all of them, or in none. */
async function configuredNamespaces(
  config: Config,
  settings: ClusterConfig,
  reviews: Reviews,
): Promise<readonly string[]> {
  const probe = (namespace: string | null) => expandRules([rule("apps", ["deployments"], ["get"])], namespace);
  if ((await reviews.denied(probe(null))).length === 0) return [];
  const all = await withClusters({ ...config, clusters: [settings] }, async ({ clusters }) =>
    clusters.get(settings.name)?.namespaces(),
  );
  if (all === undefined || isRefusal(all)) return [];
  return (await reviews.allowed(all.flatMap(probe))).flatMap(({ namespace }) => namespace ?? []);
}
