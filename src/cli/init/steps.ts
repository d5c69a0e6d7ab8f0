// Lists what the admin does after `init`, as commands to copy.
import { existsSync } from "node:fs";
import { relative } from "node:path";
import { packageFile, readVersion } from "../../app/version.ts";
import type { Config } from "../../core/config/config.ts";
import { textAt } from "../../core/json/json.ts";
import { envFileName } from "../env-file.ts";
import { shellWord } from "../output.ts";
import { commandFor, rbacFileOf } from "./cluster-setup.ts";
import { beside, type Draft, secretName } from "./draft.ts";
import { podKubeconfigName, podKubeconfigSecret } from "./pod-access.ts";

export interface Written {
  readonly draft: Draft;
  readonly config: Config;
  readonly changed: readonly string[];
}

/** After a first run everything is applied, also a file that was there before. */
const isDue = ({ draft, changed }: Written, file: string): boolean =>
  draft.config.isNew ? existsSync(file) : changed.includes(file);

const homeOf = ({ clusters }: Config): string =>
  clusters.find(({ access }) => access.kind === "in-cluster")?.name ?? "";

/** The chart installs the RBAC of the cluster that the bot runs in: with the configuration, unless it must wait for the approval. */
export function rbacSteps(written: Written): readonly string[] {
  const { draft, config } = written;
  const commands = config.clusters.flatMap(({ name }) => {
    const file = rbacFileOf(draft, name);
    if (!isDue(written, file)) return [];
    if (name !== homeOf(config)) return [`${commandFor("kubectl", draft, name)} apply -f ${shellWord(file)}`];
    return draft.addsSignIn ? [helmCommand(written, true)] : [];
  });
  const says = "Read the summary at the top of the RBAC, and apply it as the cluster's admin";
  if (commands.length === 0) return [];
  return [step(draft.addsSignIn ? `${says}, right after the approval:` : `${says}:`, commands)];
}

export function startSteps(written: Written, env: NodeJS.ProcessEnv): readonly string[] {
  const { config, values } = written.draft;
  if (values !== null) return chartSteps(written, textAt(values.json, "image", "repository"));
  return [step(`${config.isNew ? "Start" : "Restart"} the bot:`, [ownCommand("start", config.file, env)])];
}

export function firstCommand({ draft, config }: Written): string {
  return draft.config.isNew
    ? `In Slack, type: ${config.command} status`
    : `The change needs approval. In Slack, type: ${config.command} policy apply because …`;
}

/** Without RBAC, an upgrade keeps the release's own. */
function helmCommand({ draft, config }: Written, hasRbac: boolean): string {
  const rbac = rbacFileOf(draft, homeOf(config));
  const action = draft.config.isNew ? "install --create-namespace" : "upgrade --reset-then-reuse-values";
  return [
    `${commandFor("helm", draft, homeOf(config))} ${action} -n countersign countersign ${pathTo("deploy/helm/countersign")}`,
    `-f ${shellWord(draft.values?.file ?? "")} --set-file config=${shellWord(draft.config.file)}`,
    ...(hasRbac && existsSync(rbac) ? [`--set-file rbac.objects=${shellWord(rbac)}`] : []),
  ].join(" ");
}

function chartSteps(written: Written, repository: string): readonly string[] {
  const { draft, config } = written;
  const kubectl = `${commandFor("kubectl", draft, homeOf(config))} -n countersign`;
  const secret = (name: string, file: string, from: string): readonly string[] => {
    if (!isDue(written, beside(draft, file))) return [];
    const create = `${kubectl} create secret generic ${name} ${from}=${shellWord(beside(draft, file))}`;
    // A client-side apply would copy the secrets into an annotation.
    const replace = `${create} --dry-run=client -o yaml | ${kubectl} apply --server-side --force-conflicts -f -`;
    return [draft.config.isNew ? create : replace];
  };
  const secrets = [
    ...secret(secretName, envFileName, "--from-env-file"),
    ...secret(podKubeconfigSecret, podKubeconfigName, "--from-file"),
  ];
  const helm = helmCommand(written, !draft.addsSignIn);
  if (!draft.config.isNew) return [step("Update the bot:", [...secrets, helm])];
  const image = `${repository}:${readVersion()}`;
  const isCheckout = existsSync(packageFile("src"));
  const root = isCheckout ? pathTo("") : "CHECKOUT";
  const build = `docker build -f ${root}/deploy/Dockerfile -t ${image} ${root} && docker push ${image}`;
  return [
    step(`Build and push the image${isCheckout ? "" : ", from a checkout of Countersign"}:`, [build]),
    step(`Read the summary at the top of ${rbacFileOf(draft, homeOf(config))}, and install the bot:`, [
      helm,
      ...secrets,
    ]),
  ];
}

const step = (says: string, commands: readonly string[]): string => [says, ...commands].join("\n  ");

function pathTo(name: string): string {
  const path = relative("", packageFile(name));
  return shellWord(path.startsWith("..") ? packageFile(name).replace(/\/$/, "") : `./${path}`.replace(/\/$/, ""));
}

/** A command of this program, as the admin started `init`. */
export function ownCommand(command: string, configFile: string, env: NodeJS.ProcessEnv): string {
  const byNpm = env.npm_command === "exec" ? "npx countersign" : "countersign";
  const program = env.npm_lifecycle_event === "countersign" ? "npm run -s countersign --" : byNpm;
  return `${program} ${command}${configFile === "countersign.yaml" ? "" : ` --config ${shellWord(configFile)}`}`;
}
