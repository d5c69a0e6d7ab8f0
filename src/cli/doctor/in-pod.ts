// Gives the command that runs `doctor` in the bot's pod.
import type { Config } from "../../core/config/config.ts";
import { botNamespaceName } from "../../core/kube/installation.ts";
import { shellWord } from "../output.ts";
import { rbacFileBeside, readSavedRbac } from "../rbac/saved.ts";

export function doctorPodCommand(file: string, config: Config | null): string {
  const homeCluster = config?.clusters.find(({ access }) => access.kind === "in-cluster")?.name ?? "";
  const namespace = savedNamespace(rbacFileBeside(file, homeCluster)) ?? botNamespaceName(config?.installation);
  return `kubectl -n ${shellWord(namespace)} exec deployment/countersign -- node /app/dist/src/cli.js doctor`;
}

/** A damaged file must not stop `doctor`. */
function savedNamespace(rbacFile: string): string | null {
  try {
    const { bot } = readSavedRbac(rbacFile).options;
    return bot?.kind === "ServiceAccount" ? bot.namespace : null;
  } catch {
    return null;
  }
}
