// Remembers how each cluster was set up, in the last line of its RBAC manifest, so that a later run can repeat it.

import { homedir } from "node:os";
import { join } from "node:path";
import { at, textAt } from "../../core/json/json.ts";
import { tryJson } from "../../core/json/read-json.ts";
import { shellWord } from "../output.ts";
import { initMarker, rbacFileName } from "../rbac-saved.ts";
import { beside, type ClusterSetup, type Draft, readText } from "./draft.ts";

export const rbacFileOf = (draft: Draft, cluster: string): string => beside(draft, rbacFileName(cluster));

/** Null for a cluster that `init` did not add. */
export function setupOf(draft: Draft, cluster: string): ClusterSetup | null {
  const added = draft.addedClusters.get(cluster);
  if (added !== undefined) return added;
  const line = (readText(rbacFileOf(draft, cluster)) ?? "").split("\n").find((one) => one.startsWith(initMarker));
  const saved = tryJson(line?.slice(initMarker.length) ?? "");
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
