// Lists what the admin does after `init`, as commands to copy.
import { existsSync } from "node:fs";
import { relative } from "node:path";
import { packageFile, readVersion } from "../../app/version.ts";
import type { Config } from "../../core/config/config.ts";
import { textAt } from "../../core/json/json.ts";
import { envFileName } from "../env-file.ts";
import { shellWord } from "./answers.ts";
import { commandFor, rbacFileOf } from "./cluster-setup.ts";
import { beside, type Draft, secretName } from "./draft.ts";
import { podKubeconfigName, podKubeconfigSecret } from "./pod-access.ts";

export interface Written {
  readonly draft: Draft;
  readonly config: Config;
  readonly changed: readonly string[];
}

/** The chart installs the RBAC of the cluster that the bot runs in. */
export function rbacSteps(written: Written): readonly string[] {
  const { draft, config, changed } = written;
  const commands = config.clusters
    .filter(({ name, access }) => access.kind !== "in-cluster" && changed.includes(rbacFileOf(draft, name)))
    .map(({ name }) => `${commandFor("kubectl", draft, name)} apply -f ${shellWord(rbacFileOf(draft, name))}`);
  return commands.length === 0
    ? []
    : [step("Read the summary at the top of the RBAC, and apply it as the cluster's admin:", commands)];
}

export function startSteps(written: Written, env: NodeJS.ProcessEnv): readonly string[] {
  const { draft } = written;
  const flag = draft.config.file === "countersign.yaml" ? "" : ` --config ${shellWord(draft.config.file)}`;
  const start = `${draft.config.isNew ? "Start" : "Restart"} the bot:`;
  return draft.values === null ? [step(start, [`${ownCommand(env)} start${flag}`])] : chartSteps(written, draft.values);
}

export function firstCommand({ draft, config }: Written): string {
  return draft.config.isNew
    ? `In Slack, type: ${config.command} status`
    : `The change needs approval. In Slack, type: ${config.command} policy apply because …`;
}

function chartSteps(written: Written, values: NonNullable<Draft["values"]>): readonly string[] {
  const { draft, config, changed } = written;
  const home = config.clusters.find(({ access }) => access.kind === "in-cluster")?.name ?? "";
  const kubectl = `${commandFor("kubectl", draft, home)} -n countersign`;
  const secret = (name: string, file: string, from: string): readonly string[] => {
    if (!changed.includes(beside(draft, file))) return [];
    const create = `${kubectl} create secret generic ${name} ${from}=${shellWord(beside(draft, file))}`;
    // A client-side apply would copy the secrets into an annotation.
    return [
      draft.config.isNew
        ? create
        : `${create} --dry-run=client -o yaml | ${kubectl} apply --server-side --force-conflicts -f -`,
    ];
  };
  const secrets = [
    ...secret(secretName, envFileName, "--from-env-file"),
    ...secret(podKubeconfigSecret, podKubeconfigName, "--from-file"),
  ];
  const rbac = rbacFileOf(draft, home);
  const helm = [
    `${commandFor("helm", draft, home)} ${draft.config.isNew ? "install --create-namespace" : "upgrade"} -n countersign countersign`,
    `${pathTo("deploy/helm/countersign")} -f ${shellWord(values.file)} --set-file config=${shellWord(draft.config.file)}`,
    ...(existsSync(rbac) ? [`--set-file rbac.objects=${shellWord(rbac)}`] : []),
  ].join(" ");
  if (!draft.config.isNew) return [step("Update the bot:", [...secrets, helm])];
  const image = `${textAt(values.json, "image", "repository")}:${readVersion()}`;
  const isCheckout = existsSync(packageFile("src"));
  const root = isCheckout ? pathTo("") : "CHECKOUT";
  const build = `docker build -f ${root}/deploy/Dockerfile -t ${image} ${root} && docker push ${image}`;
  return [
    step(`Build and push the image${isCheckout ? "" : ", from a checkout of Countersign"}:`, [build]),
    step(`Read the summary at the top of ${rbac}, and install the bot:`, [helm, ...secrets]),
  ];
}

const step = (says: string, commands: readonly string[]): string => [says, ...commands].join("\n  ");

function pathTo(name: string): string {
  const path = relative("", packageFile(name));
  return shellWord(path.startsWith("..") ? packageFile(name).replace(/\/$/, "") : `./${path}`.replace(/\/$/, ""));
}

/** As the admin started this command. */
export function ownCommand(env: NodeJS.ProcessEnv): string {
  if (env.npm_lifecycle_event === "countersign") return "npm run -s countersign --";
  return env.npm_command === "exec" ? "npx countersign" : "countersign";
}
