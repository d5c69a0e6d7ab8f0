// `countersign rbac`: prints the RBAC objects of one cluster, for kubectl apply; nothing is changed.

import { readVersion } from "../app/version.ts";
import type { ClusterConfig, Config } from "../core/config/config.ts";
import { parseOptions } from "../core/text/cli-options.ts";
import { systemClock } from "../core/time/system-clock.ts";
import { inspectCluster } from "../integrations/kubernetes/inspect.ts";
import { enforcementObjects } from "../kubernetes/enforcement.ts";
import type { BotAccount } from "../kubernetes/rbac.ts";
import { constrainsImpersonation } from "../kubernetes/server-version.ts";
import { exactYaml } from "../kubernetes/yaml-text.ts";
import { UsageError } from "./args.ts";
import type { CliRun } from "./commands.ts";
import { enforcementHeading, enforcementOf, enforceOptions } from "./rbac-enforce.ts";
import { checkGroupsListed, kindOf, rbacManifest } from "./rbac-manifest.ts";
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
  "all-verbs": { type: "boolean" },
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
    if (cluster.impersonation === undefined)
      throw new UsageError(
        `Cluster ${cluster.name} has no “impersonation” in the configuration, so it would refuse the bot's own changes too. Set clusters[].impersonation first.`,
      );
    const enforcement = enforcementOf(config, cluster, { ...values, listed: listOf(values.kinds).map(kindOf) });
    process.stdout.write(
      enforcementHeading(enforcement) + enforcementObjects(enforcement).map(exactYaml).join("---\n"),
    );
    return 0;
  }
  warnOfUnusedFlags(cluster, values);
  const given = (text: string | undefined) => (text === undefined ? undefined : listOf(text));
  const wanted = {
    bot: botOf(values),
    namespaces: given(values.namespaces),
    kinds: given(values.kinds),
    groups: given(values.groups),
    users: given(values.users),
    clusterScoped: values["cluster-scoped"],
    standing: values.standing,
    watchSecrets: values["watch-secrets"],
    watchApps: values["watch-apps"],
    allVerbs: values["all-verbs"],
  };
  // Mistakes in the flags are reported without waiting for the cluster.
  for (const kind of wanted.kinds ?? []) kindOf(kind);
  checkGroupsListed(cluster, wanted.groups);
  const constrained = await isConstrained(config, cluster, values);
  process.stdout.write(rbacManifest(config, cluster, { ...wanted, constrained }));
  return 0;
};

function warnOfUnusedFlags({ name, impersonation }: ClusterConfig, values: Values): void {
  const flag = (["groups", "users", "standing"] as const).find((one) => values[one] !== undefined);
  if (flag === undefined || impersonation !== undefined) return;
  process.stderr.write(
    `--${flag} has no effect: cluster ${name} has no “impersonation”, so the bot acts as no person.\n`,
  );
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

async function isConstrained({ accounts }: Config, cluster: ClusterConfig, values: Values): Promise<boolean> {
  if (values.constrained === true) return true;
  const actsAsPeople = cluster.impersonation !== undefined;
  if (values["no-constrained"] === true || (!actsAsPeople && accounts.length === 0)) return false;
  const seen = await inspectCluster(cluster, { clock: systemClock, version: readVersion() });
  await seen.close();
  const constrains = constrainsImpersonation(seen.version);
  // Accounts are impersonated by name, so the older form, which every version takes, is narrow too.
  if (constrains === null && actsAsPeople)
    throw new UsageError(
      `Can't read the version of cluster ${cluster.name} (${seen.trouble ?? "no answer"}). Add --constrained for 1.36 and later, else --no-constrained.`,
    );
  return constrains === true;
}
