// `countersign rbac`: prints the RBAC objects of one cluster, for kubectl apply; nothing is changed.

import { readVersion } from "../app/version.ts";
import { verbs } from "../commands/index.ts";
import type { AccountConfig, ClusterConfig, Config, ImpersonationConfig } from "../core/config/config.ts";
import type { JsonObject } from "../core/json/json.ts";
import { roleOf } from "../core/kube/role.ts";
import { parseOptions } from "../core/text/cli-options.ts";
import { systemClock } from "../core/time/system-clock.ts";
import { catalogueManifests, grantedRoles } from "../features/access/model/manifests.ts";
import { inspectCluster } from "../integrations/kubernetes/inspect.ts";
import { enforcementObjects } from "../kubernetes/enforcement.ts";
import { type BotAccount, type ListedKind, type RbacInput, rbacObjects } from "../kubernetes/rbac.ts";
import { accountObjects } from "../kubernetes/rbac-accounts.ts";
import { constrainsImpersonation } from "../kubernetes/server-version.ts";
import { exactYaml } from "../kubernetes/yaml-text.ts";
import { UsageError } from "./args.ts";
import type { CliRun } from "./commands.ts";
import { enforcementHeading, enforcementOf, enforceOptions } from "./rbac-enforce.ts";
import { configFile, readConfig } from "./settings.ts";

const options = {
  ...enforceOptions,
  config: { type: "string" },
  cluster: { type: "string" },
  bot: { type: "string" },
  "bot-user": { type: "string" },
  namespaces: { type: "string" },
  "cluster-scoped": { type: "boolean" },
  kinds: { type: "string" },
  groups: { type: "string" },
  users: { type: "string" },
  standing: { type: "boolean" },
  "watch-apps": { type: "boolean" },
  "watch-secrets": { type: "boolean" },
  constrained: { type: "boolean" },
  "no-constrained": { type: "boolean" },
} as const;

type Values = ReturnType<typeof valuesOf>;

export const rbac: CliRun = async (argv, env) => {
  const values = valuesOf(argv);
  const config = readConfig(configFile(values.config, env));
  const cluster = clusterOf(config, values.cluster);
  const { enforce } = values;
  if (enforce.length > 0) {
    // Without impersonation the bot's own writes would be refused.
    mappingOf(cluster);
    const enforcement = enforcementOf(config, cluster, { ...values, listed: listOf(values.kinds).map(kindOf) });
    print(enforcementHeading(enforcement), enforcementObjects(enforcement));
    return 0;
  }
  const { accounts } = config;
  if (cluster.impersonation === undefined && accounts.length > 0) {
    const constrained = await isConstrained(cluster, values);
    print(accountsHeading(cluster, accounts), accountObjects(config, { bot: botOf(values), constrained }));
    return 0;
  }
  const mapping = mappingOf(cluster);
  const input: RbacInput = {
    bot: botOf(values),
    verbs: [...verbs.values()].map(({ name, access }) => ({ role: roleOf(name), access: access ?? [] })),
    listed: listOf(values.kinds).map(kindOf),
    granted: grantedRoles(config.access),
    namespaces: values.namespaces === undefined ? null : listOf(values.namespaces),
    clusterScoped: values.namespaces === undefined || values["cluster-scoped"] === true,
    groups: groupsOf(cluster, mapping, values),
    users: values.users === undefined ? null : [...listOf(values.users), ...unlinkedOf(mapping, "user")],
    standing: values.standing === true,
    watchesSecrets: values["watch-secrets"] === true || cluster.watchTlsSecrets === true,
    watchesApps: values["watch-apps"] === true,
    hasUid: mapping.uidClaim !== null,
    extraKeys: Object.keys(mapping.extra),
    constrained: await isConstrained(cluster, values),
  };
  const objects = [...catalogueManifests(config.access), ...rbacObjects(input), ...accountObjects(config, input)];
  print(heading(cluster, input), objects);
  return 0;
};

function print(head: string, objects: readonly JsonObject[]): void {
  process.stdout.write(`${head}${objects.map((object) => exactYaml(object)).join("---\n")}`);
}

function accountsHeading({ name }: ClusterConfig, accounts: readonly AccountConfig[]): string {
  return [
    `# Countersign's rights in cluster ${name}, printed by countersign rbac; apply with kubectl apply -f -`,
    `# The bot may act as its accounts: ${accounts.map(({ user }) => user).join(", ")}. Everything else there is done by its own account.`,
    "",
  ].join("\n");
}

function valuesOf(argv: readonly string[]) {
  const enforces = argv.some((word) => /^--enforce(=|$)/.test(word));
  const { values, positionals } = parseOptions({ args: [...argv], options, strict: true, allowPositionals: enforces });
  const stray = Object.keys(values).find(
    (key) => !["config", "cluster", "kinds"].includes(key) && key in enforceOptions !== enforces,
  );
  if (stray !== undefined) throw new UsageError(`--${stray} ${enforces ? "does not go with" : "needs"} --enforce.`);
  return { ...values, enforce: [...(values.enforce ?? []), ...positionals] };
}

function clusterOf(config: Config, name: string | undefined): ClusterConfig {
  const names = config.clusters.map((cluster) => cluster.name);
  const [only, ...others] = config.clusters;
  const found = name === undefined && others.length === 0 ? only : config.clusters.find((one) => one.name === name);
  if (found !== undefined) return found;
  if (name === undefined)
    throw new UsageError(`Which cluster? Add --cluster NAME. The clusters are ${names.join(", ")}.`);
  throw new UsageError(`There is no cluster “${name}”. The clusters are ${names.join(", ")}.`);
}

function mappingOf({ name, impersonation }: ClusterConfig): ImpersonationConfig {
  if (impersonation !== undefined) return impersonation;
  throw new UsageError(
    `Cluster ${name} has no “impersonation” in the configuration, so the bot uses its own rights there. Set clusters[].impersonation first.`,
  );
}

function botOf(values: Values): BotAccount {
  const user = values["bot-user"];
  if (user !== undefined) return { kind: "User", name: user };
  const [namespace = "", name = "", ...more] = (values.bot ?? "countersign/countersign").split("/");
  if (namespace === "" || name === "" || more.length > 0)
    throw new UsageError(
      `--bot “${values.bot}” is not NAMESPACE/NAME of a service account. For a user, use --bot-user NAME.`,
    );
  return { kind: "ServiceAccount", namespace, name };
}

const listOf = (text: string | undefined): readonly string[] =>
  text === undefined ? [] : [...new Set(text.split(",").filter((word) => word !== ""))];

/** `configmaps`, `deployments.apps` */
function kindOf(word: string): ListedKind {
  const [resource = "", ...group] = word.split(".");
  if (!/^[a-z0-9-]+$/.test(resource))
    throw new UsageError(
      `--kinds “${word}” is not a resource name. Use names as in kubectl api-resources, such as configmaps,deployments.apps.`,
    );
  return { resource, group: group.join(".") };
}

function unlinkedOf({ unlinked }: ImpersonationConfig, what: "user" | "groups"): readonly string[] {
  if (unlinked === null) return [];
  return what === "user" ? [unlinked.user] : unlinked.groups;
}

/** The list is never unbounded: a bot that may impersonate any group may impersonate system:masters. */
function groupsOf({ name }: ClusterConfig, mapping: ImpersonationConfig, values: Values): readonly string[] {
  const { groups } = mapping;
  const only = groups?.only ?? null;
  const isListed = groups === null || (only !== null && !only.some((pattern) => pattern.includes("*")));
  if (!isListed && values.groups === undefined)
    throw new UsageError(
      `The groups of people in cluster ${name} are not listed. Add --groups NAME,NAME, or list them in clusters[].impersonation.groups.only, without *.`,
    );
  const mapped = isListed ? (only ?? []).map((group) => `${groups?.prefix ?? ""}${group}`) : [];
  return [...new Set([...mapped, ...listOf(values.groups), ...unlinkedOf(mapping, "groups")])];
}

async function isConstrained(cluster: ClusterConfig, values: Values): Promise<boolean> {
  if (values.constrained === true) return true;
  if (values["no-constrained"] === true) return false;
  const seen = await inspectCluster(cluster, { clock: systemClock, version: readVersion() });
  await seen.close();
  const constrains = constrainsImpersonation(seen.version);
  if (constrains === null)
    throw new UsageError(
      `Can't read the version of cluster ${cluster.name} (${seen.trouble ?? "no answer"}). Add --constrained for 1.36 and later, else --no-constrained.`,
    );
  return constrains;
}

function heading({ name, watchTlsSecrets }: ClusterConfig, input: RbacInput): string {
  const beside = input.clusterScoped ? " and on what is in no namespace, such as nodes" : "";
  const where = input.namespaces === null ? "everywhere" : `in ${input.namespaces.join(", ")}${beside}`;
  const gives = input.standing ? "Approvals give no rights: people need their own" : "Approvals give rights";
  const kinds = input.listed.map(({ group, resource }) => (group === "" ? resource : `${resource}.${group}`));
  const users =
    input.users === null ? "a user of any name: list them with --users where you can" : input.users.join(", ");
  return [
    `# Countersign's rights in cluster ${name}, printed by countersign rbac; apply with kubectl apply -f -`,
    `# The bot may act as ${users}; in no group but those below. ${gives} ${where}.`,
    ...(input.watchesSecrets
      ? [
          `# The bot may list and watch Secrets: it asks for their metadata ${watchTlsSecrets ? "and for whole TLS Secrets" : "alone"}, and its token could read their data.`,
        ]
      : []),
    `# apply and delete work on ${kinds.length === 0 ? "nothing: list kinds with --kinds" : kinds.join(", ")}.`,
    "",
  ].join("\n");
}
