// Remembers how each cluster was set up, in the last line of its RBAC manifest, so that a later run can repeat it.
import { homedir } from "node:os";
import { join } from "node:path";
import { at, textAt } from "../../core/json/json.ts";
import { tryJson } from "../../core/json/read-json.ts";
import { shellWord } from "../output.ts";
import { beside, type ClusterSetup, type Draft, readText } from "./draft.ts";

export const rbacFileOf = (draft: Draft, cluster: string): string => beside(draft, `rbac-${cluster}.yaml`);

const marker = "# For the next countersign init: ";

export const formatSetup = (setup: ClusterSetup): string => `${marker}${JSON.stringify(setup)}\n`;

/** Null for a cluster that `init` did not add. */
export function setupOf(draft: Draft, cluster: string): ClusterSetup | null {
  const added = draft.addedClusters.get(cluster);
  if (added !== undefined) return added;
  const line = (readText(rbacFileOf(draft, cluster)) ?? "").split("\n").find((one) => one.startsWith(marker));
  const saved = tryJson(line?.slice(marker.length) ?? "");
  const [name, namespace] = [textAt(saved, "bot", "name"), textAt(saved, "bot", "namespace")];
  if (name === "") return null;
  return {
    context: textAt(saved, "context"),
    kubeconfig: textAt(saved, "kubeconfig") || null,
    server: textAt(saved, "server"),
    bot: namespace === "" ? { kind: "User", name } : { kind: "ServiceAccount", namespace, name },
    constrained: at(saved, "constrained") === true,
  };
}

/** The start of a command for that cluster. An unknown context gets a placeholder, so that it can't hit another cluster. */
export function commandFor(program: "kubectl" | "helm", draft: Draft, cluster: string): string {
  const { context = "YOUR_CONTEXT", kubeconfig = null } = setupOf(draft, cluster) ?? {};
  const isUsual = kubeconfig === join(homedir(), ".kube", "config") && !process.env.KUBECONFIG;
  const file = kubeconfig === null || isUsual ? "" : ` --kubeconfig ${shellWord(kubeconfig)}`;
  return `${program}${file} --${program === "helm" ? "kube-" : ""}context ${shellWord(context)}`;
}
