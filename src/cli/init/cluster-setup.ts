// Remembers how each cluster was set up, in the last line of its RBAC manifest, so that a later run can repeat it.

import { homedir } from "node:os";
import { join } from "node:path";
import { at, listAt, textAt } from "../../core/json/json.ts";
import { tryJson } from "../../core/json/read-json.ts";
import type { Survey } from "../../integrations/kubernetes/survey/survey.ts";
import { botUserName } from "../../kubernetes/grants/removers.ts";
import { shellWord } from "../output.ts";
import { initMarker, rbacFileName } from "../rbac/saved.ts";
import { type ClusterSetup, type Draft, pathBesideConfig, readText } from "./draft.ts";

export const clusterRbacFile = (draft: Draft, cluster: string): string =>
  pathBesideConfig(draft, rbacFileName(cluster));

/** Returns null for a cluster that `init` did not add. */
export function clusterSetup(draft: Draft, cluster: string): ClusterSetup | null {
  const added = draft.addedClusters.get(cluster);
  if (added !== undefined) return added;
  const line = (readText(clusterRbacFile(draft, cluster)) ?? "")
    .split("\n")
    .find((text) => text.startsWith(initMarker));
  const saved = tryJson(line?.slice(initMarker.length) ?? "");
  const [name, namespace] = [textAt(saved, "bot", "name"), textAt(saved, "bot", "namespace")];
  if (name === "") return null;
  return {
    context: textAt(saved, "context"),
    kubeconfig: textAt(saved, "kubeconfig") || null,
    server: textAt(saved, "server"),
    ...(textAt(saved, "uid") !== "" && { uid: textAt(saved, "uid") }),
    bot: namespace === "" ? { kind: "User", name } : { kind: "ServiceAccount", namespace, name },
    constrained: at(saved, "constrained") === true,
  };
}

/** The name of the cluster that the bot runs in, or "". */
export function homeCluster({ config }: Draft): string {
  return textAt(
    listAt(config.json, "clusters").find((cluster) => at(cluster, "inCluster") === true),
    "name",
  );
}

export const homeSurvey = (draft: Draft): Survey | undefined =>
  draft.knownClusters.get(homeCluster(draft))?.admin?.survey;

/** What the admin's context sees, or else the picked one. undefined if neither answered in this run. */
export function clusterSurvey({ knownClusters }: Draft, cluster: string): Survey | undefined {
  const known = knownClusters.get(cluster);
  return known?.admin?.survey ?? known?.survey;
}

/** Whether the bot is the same user as the cluster's admin. false if the cluster did not answer in this run. */
export function hasAdminsContext(draft: Draft, cluster: string): boolean {
  const survey = clusterSurvey(draft, cluster);
  const bot = clusterSetup(draft, cluster)?.bot;
  return bot !== undefined && survey?.isAdmin === true && survey.user === botUserName(bot);
}

/** Returns the bot's namespace, or a placeholder if it is unknown. A guess could replace another bot's Secret. */
export function botNamespace(draft: Draft, placeholder = "BOT_NAMESPACE"): string {
  const bot = clusterSetup(draft, homeCluster(draft))?.bot;
  return bot?.kind === "ServiceAccount" ? bot.namespace : placeholder;
}

export const adminPlaceholder = "ADMIN_CONTEXT";

/** Returns the start of a command for that cluster. It names a context only if the cluster answered through it in this run. */
export function commandPrefix(program: "kubectl" | "helm", draft: Draft, cluster: string): string {
  const { context = adminPlaceholder, kubeconfig = null } = draft.knownClusters.get(cluster)?.admin ?? {};
  const isDefaultFile = kubeconfig === join(homedir(), ".kube", "config") && !process.env.KUBECONFIG;
  const file = kubeconfig === null || isDefaultFile ? "" : ` --kubeconfig ${shellWord(kubeconfig)}`;
  return `${program}${file} --${program === "helm" ? "kube-" : ""}context ${shellWord(context)}`;
}

/** Works whether or not the Secret exists. A client-side apply would copy the secrets into an annotation. */
export const applySecretCommand = (kubectl: string, name: string, sourceFlag: string): string =>
  `${kubectl} create secret generic ${name} ${sourceFlag} --dry-run=client -o yaml | ${kubectl} apply --server-side --force-conflicts -f -`;
