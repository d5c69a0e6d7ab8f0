// Makes one RBAC manifest for each cluster. Its last line keeps the choices that the next run needs.
import type { ClusterConfig, Config } from "../../core/config/config.ts";
import { exactYaml } from "../../kubernetes/yaml-text.ts";
import { rbacManifest } from "../rbac-manifest.ts";
import { alertsBinding, alertsUser } from "./alerts.ts";
import { beside, type Draft, type RbacChoice, readText } from "./draft.ts";
import type { OutputFile } from "./files.ts";

export const rbacFileOf = (draft: Draft, cluster: string): string => beside(draft, `rbac-${cluster}.yaml`);

/** A cluster whose manifest `init` did not write gets a manual step: its flags are unknown. */
export function rbacFiles(draft: Draft, config: Config): readonly OutputFile[] {
  const binding = config.accounts.some(({ user }) => user === alertsUser) ? `---\n${exactYaml(alertsBinding)}` : "";
  return config.clusters.flatMap((cluster) => {
    const file = rbacFileOf(draft, cluster.name);
    const choice = draft.addedClusters.get(cluster.name) ?? choiceIn(readText(file) ?? "");
    if (choice !== null)
      return [{ file, text: `${rbacManifest(config, cluster, choice)}${binding}${lastLine(choice)}` }];
    draft.manualSteps.push(ownManifestStep(cluster, binding !== ""));
    return [];
  });
}

const marker = "# countersign init writes this file again, for";

function lastLine({ bot, constrained }: RbacChoice): string {
  const who = bot.kind === "User" ? `--bot-user ${bot.name}` : `--bot ${bot.namespace}/${bot.name}`;
  return `${marker} --${constrained ? "" : "no-"}constrained ${who}\n`;
}

function choiceIn(text: string): RbacChoice | null {
  const [, no, flag, name] =
    new RegExp(`^${marker} --(no-)?constrained --(bot|bot-user) (.+?)\\r?$`, "m").exec(text) ?? [];
  if (name === undefined) return null;
  const [namespace = "", account = ""] = name.split("/");
  const bot =
    flag === "bot"
      ? ({ kind: "ServiceAccount", namespace, name: account } as const)
      : ({ kind: "User", name } as const);
  return { bot, constrained: no === undefined };
}

function ownManifestStep({ name }: ClusterConfig, hasAlerts: boolean): string {
  const view = `\n  kubectl create clusterrolebinding countersign:alerts-view --clusterrole view --user ${alertsUser}`;
  return `Print and apply the RBAC of ${name} again, with your own flags:\n  countersign rbac --cluster ${name}${hasAlerts ? view : ""}`;
}
