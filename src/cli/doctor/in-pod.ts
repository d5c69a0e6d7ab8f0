// Finds the bot's namespace, and gives the command that runs `doctor` in its pod.
import type { Config } from "../../core/config/config.ts";
import { botNamespaceName } from "../../core/kube/installation.ts";
import { findOwnPod } from "../accept/own-pod.ts";
import { savedNamespace } from "../bot-namespace.ts";
import { shellWord } from "../output.ts";

export function findBotNamespaces(
  file: string,
  config: Config,
  env: NodeJS.ProcessEnv,
): ReadonlyMap<string, string | null> {
  const pod = findOwnPod(env, process.argv[1]);
  return new Map(
    config.clusters.map(({ name, access }) => [
      name,
      access.kind === "in-cluster" && pod !== null ? pod.namespace : savedNamespace(file, name),
    ]),
  );
}

export function doctorPodCommand(file: string, config: Config | null): string {
  const homeCluster = config?.clusters.find(({ access }) => access.kind === "in-cluster")?.name ?? "";
  const namespace = savedNamespace(file, homeCluster) ?? botNamespaceName(config?.installation);
  return `kubectl -n ${shellWord(namespace)} exec deployment/countersign -- node /app/dist/src/cli.js doctor`;
}
