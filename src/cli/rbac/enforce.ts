// Turns the flags of `countersign rbac --enforce` into the manifest of the admission rules.

import type { ClusterConfig, Config } from "../../core/config/config.ts";
import { readLimited } from "../../core/files/read-limited.ts";
import { botObjectName } from "../../core/kube/installation.ts";
import { type Enforcement, enforcementObjects } from "../../kubernetes/enforcement.ts";
import type { BotAccount, ListedKind } from "../../kubernetes/rbac.ts";
import { writingAccounts } from "../../kubernetes/rbac-accounts.ts";
import { enforcementReaderObjects, streamEnforcementObjects, streamRulesName } from "../../kubernetes/streams/rules.ts";
import { exactYaml } from "../../kubernetes/yaml-text.ts";
import { UsageError } from "../args.ts";
import { withLabels } from "./manifest.ts";

export const enforceOptions = {
  enforce: { type: "string", multiple: true },
  exempt: { type: "string", multiple: true },
  "refuse-exec": { type: "boolean" },
  warn: { type: "boolean" },
  webhook: { type: "string" },
  "webhook-ca": { type: "string" },
} as const;

interface EnforceFlags {
  readonly enforce: readonly string[];
  readonly exempt?: readonly string[];
  readonly "refuse-exec"?: boolean;
  readonly warn?: boolean;
  readonly webhook?: string;
  readonly "webhook-ca"?: string;
  readonly listed: readonly ListedKind[];
}

const splitList = (words: readonly string[] = []): readonly string[] => [
  ...new Set(
    words
      .flatMap((word) => word.split(","))
      .map((item) => item.trim())
      .filter((item) => item !== ""),
  ),
];

function buildEnforcement(config: Config, { name: cluster }: ClusterConfig, flags: EnforceFlags): Enforcement {
  const namespaces = splitList(flags.enforce);
  const invalid =
    namespaces.length === 0
      ? ""
      : namespaces.find((namespace) => !/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(namespace));
  if (invalid !== undefined)
    throw new UsageError(`--enforce “${invalid}” is not the name of a namespace. Example: --enforce shop payments`);
  if (namespaces.includes("kube-system"))
    throw new UsageError("kube-system can't be enforced: the cluster's own upgrades write there. Leave it out.");
  return {
    installation: config.installation,
    cluster,
    namespaces,
    command: config.command,
    listed: flags.listed,
    exempt: splitList(flags.exempt),
    onlyWarns: flags.warn === true,
    accounts: writingAccounts(config).map(({ user }) => user),
    webhook: webhookSettings(config, cluster, flags),
  };
}

function webhookSettings(
  { http }: Config,
  cluster: string,
  { webhook, warn, "webhook-ca": ca }: EnforceFlags,
): Enforcement["webhook"] {
  if (webhook === undefined) {
    if (ca !== undefined) throw new UsageError("--webhook-ca needs --webhook URL.");
    return null;
  }
  if (!/^https:\/\/[^?#@\s]+$/.test(webhook))
    throw new UsageError("--webhook must be the bot's HTTPS address, such as https://ops.example.com");
  if (warn === true) throw new UsageError("The webhook refuses changes, so it does not go with --warn. Add it later.");
  if (!http.admissionWebhook)
    throw new UsageError("The bot would not answer the webhook. Set http.admissionWebhook to true first.");
  const certificates =
    ca === undefined
      ? []
      : readLimited(ca)
          .toString()
          .match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  if (certificates === null) throw new UsageError(`--webhook-ca “${ca}” holds no certificate in PEM.`);
  return {
    url: `${webhook.replace(/\/+$/, "")}/admission/${cluster}`,
    caBundle: ca === undefined ? null : btoa(certificates.join("\n")),
  };
}

/** Returns the YAML for `kubectl apply`. */
export function enforcementManifest(
  config: Config,
  cluster: ClusterConfig,
  { flags, bot }: { readonly flags: EnforceFlags; readonly bot: BotAccount },
): string {
  const input = { ...buildEnforcement(config, cluster, flags), bot };
  const { installation } = config;
  const refusesExec = flags["refuse-exec"] === true;
  const objects = [...enforcementObjects(input), ...(refusesExec ? streamEnforcementObjects(input) : [])];
  // With podCommands, the bot's own RBAC has this right.
  if (refusesExec && cluster.podCommands === undefined) {
    const reader = enforcementReaderObjects(streamRulesName(installation), { installation, bot });
    objects.push(...reader.map((object) => withLabels(object, installation)));
  }
  return formatHeading(input, flags) + objects.map(exactYaml).join("---\n");
}

function formatHeading({ cluster, namespaces, onlyWarns, installation }: Enforcement, flags: EnforceFlags): string {
  const [what, names] =
    flags["refuse-exec"] === true
      ? ["changes, exec, attach and port-forward", `${botObjectName(installation)} ${streamRulesName(installation)}`]
      : ["changes", botObjectName(installation)];
  return [
    `# Cluster ${cluster} ${onlyWarns ? "warns of" : "refuses"} ${what} in ${namespaces.join(", ")} that did not come through Countersign.`,
    "# Printed by countersign rbac --enforce; apply with kubectl apply -f -. It replaces the earlier list of namespaces.",
    `# To turn it off: kubectl delete --ignore-not-found validatingadmissionpolicybinding,validatingwebhookconfiguration ${names}`,
    "",
  ].join("\n");
}

/** Returns "" unless `--refuse-exec` and the cluster's `podCommands` disagree. */
export function formatExecNote(
  { command }: Config,
  { name, podCommands }: ClusterConfig,
  flags: Pick<EnforceFlags, "refuse-exec">,
): string {
  if (flags["refuse-exec"] === true)
    return podCommands === undefined
      ? `The refusal names ${command} exec, which is closed in cluster ${name}. Set clusters[].podCommands.\n`
      : "";
  return podCommands === undefined ? "" : "These rules leave kubectl exec open. To refuse it too, add --refuse-exec.\n";
}
