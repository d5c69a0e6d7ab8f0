// Reads the sync windows that apply to an Argo CD application.

import { textAt } from "../../core/json/json.ts";
import { controllerNamespace } from "../../core/kube/argo-destination.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import { isRefusal } from "../../core/refusal.ts";
import { checkSyncWindows, type WindowVerdict } from "../gitops/sync-windows.ts";
import type { Live } from "./live.ts";

export type Windows = { readonly project: string } & (
  | WindowVerdict
  | { readonly allows: "unknown"; readonly because: string }
);

/** `how`: a change may use its verb's rights, and a read only the person's own. */
export async function readWindows(
  cluster: Cluster,
  { object, ref }: Live,
  { now, how }: { readonly now: number; readonly how: "read" | "readToWrite" },
): Promise<Windows> {
  const namespace = controllerNamespace(object);
  const name = textAt(object, "spec", "project") || "default";
  const project = `AppProject ${namespace}/${name}`;
  const kind = await cluster.kindOf(`appprojects.${ref.kind.group}`);
  const found = isRefusal(kind) ? kind : await cluster[how]({ cluster: ref.cluster, kind, namespace, name });
  if (found !== null && !isRefusal(found)) return { project, ...checkSyncWindows(found, object, now) };
  if (found?.code !== "cluster-forbids")
    return { project, allows: "unknown", because: found?.message ?? `${project} does not exist.` };
  const fix =
    how === "read"
      ? "Ask for the right to get appprojects."
      : `The bot's admin must apply the output of “countersign rbac” again, with ${namespace} among its namespaces.`;
  return { project, allows: "unknown", because: `You may not read ${project}. ${fix}` };
}

/** Empty where the app has no windows. */
export function formatWindows({ project, allows, because }: Windows): string {
  if (because === "") return "";
  if (allows === "unknown") return `Not checked. ${because}`;
  const verdict = { all: "allows syncs", manual: "allows only manual syncs", none: "blocks all syncs" }[allows];
  return `${project} ${verdict} now: ${because}.`;
}
