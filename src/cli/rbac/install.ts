// Says how an RBAC manifest is installed: by Helm in the cluster that the bot runs in, and by kubectl elsewhere.

import type { ClusterConfig } from "../../core/config/config.ts";
import { textAt } from "../../core/json/json.ts";
import { botNamespaceName } from "../../core/kube/installation.ts";
import type { RbacInput } from "../../kubernetes/rbac.ts";
import { adminPlaceholder } from "../init/cluster-setup.ts";
import { chartReference, readBuild } from "../init/image.ts";
import { shellWord } from "../output.ts";
import type { RbacOptions } from "./options.ts";
import { rbacFileName, type SavedRbac } from "./saved.ts";

type InstallOptions = Pick<RbacInput, "bot" | "installation"> & Pick<RbacOptions, "kubectl">;

/** Helm can't upgrade what kubectl has applied, so a manifest is for one of the two. */
export function isForChart({ access }: ClusterConfig, { kubectl }: Pick<InstallOptions, "kubectl">): boolean {
  return access.kind === "in-cluster" && kubectl !== true;
}

/** The lines name no path on this machine, so that everybody gets the same file. */
export function headingLines(cluster: ClusterConfig, install: InstallOptions): readonly string[] {
  const title = `Countersign's rights in cluster ${cluster.name}, printed by countersign rbac`;
  if (!isForChart(cluster, install)) return [`${title}; apply with kubectl apply -f -`];
  return [
    `${title} for the Helm chart. Don't apply it with kubectl: Helm's upgrades would then fail.`,
    `Install: helm ${helmUpgradeArgs(install, "CHART", rbacFileName(cluster.name))}`,
  ];
}

/** An unknown context gets a placeholder, so that the command can't hit another cluster. */
export function installCommand(
  file: string,
  cluster: ClusterConfig,
  install: InstallOptions & Pick<SavedRbac, "setup">,
): string {
  // Without a uid, an earlier `init` may have saved the context of another cluster with the same address.
  const setup = cluster.access.kind === "in-cluster" || textAt(install.setup, "uid") !== "" ? install.setup : null;
  const context = shellWord(textAt(setup, "context") || adminPlaceholder);
  const kubeconfig = textAt(setup, "kubeconfig");
  const kubeconfigFlag = kubeconfig === "" ? "" : `--kubeconfig ${shellWord(kubeconfig)} `;
  return isForChart(cluster, install)
    ? `helm ${kubeconfigFlag}--kube-context ${context} ${helmUpgradeArgs(install, chartReference(readBuild()), file)}`
    : `kubectl ${kubeconfigFlag}--context ${context} apply -f ${shellWord(file)}`;
}

function helmUpgradeArgs({ bot, installation }: InstallOptions, chart: string, file: string): string {
  const namespace = bot.kind === "User" ? botNamespaceName(installation) : bot.namespace;
  return `upgrade countersign ${chart} -n ${shellWord(namespace)} --reset-then-reuse-values --set-file rbac.objects=${shellWord(file)}`;
}
