// `top`: shows the current CPU and memory use of pods or nodes, from the metrics API.

import { message } from "../../core/messages/message.ts";
import { phoneTable } from "../../core/messages/phone-table.ts";
import type { Usage } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { flag, onOff, parsedWord } from "../../core/verbs/params.ts";
import { checkNamespace, clusterFor, scopeIn } from "../../kubernetes/live/cluster-scope.ts";
import { formatMebibytes } from "../../kubernetes/quantity.ts";

const what = { usage: "pods|nodes", summary: "what to show" };

export const top = defineRead({
  name: "top",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "Show CPU and memory use",
  examples: ["top pods -n shop", "top pods -A", "top nodes --cluster production"],
  params: {
    what: parsedWord(what, (text): "pods" | "nodes" | Refusal => {
      const word = text.toLowerCase();
      if (["pods", "pod", "po"].includes(word)) return "pods";
      if (["nodes", "node", "no"].includes(word)) return "nodes";
      return refuse(
        "bad-argument",
        `top shows pods or nodes, not “${text}”.`,
        "Type `/ops top pods` or `/ops top nodes`",
      );
    }),
    cluster: flag({ usage: "CLUSTER", summary: "which cluster" }),
    allNamespaces: onOff("in all namespaces; short: -A"),
    namespace: flag({ usage: "NAMESPACE", summary: "which namespace; all if left out" }),
  },
  needs: ["clusters"],
  looksAt: async ({ clusters }, args) => {
    const cluster = clusterFor(clusters, args.cluster);
    return isRefusal(cluster) ? cluster : [scopeIn(cluster, chooseNamespace(args))];
  },
  observe: async ({ clusters }, args): Promise<{ usage: readonly Usage[]; cluster: string } | Refusal> => {
    const cluster = clusterFor(clusters, args.cluster);
    if (isRefusal(cluster)) return cluster;
    const namespace = chooseNamespace(args);
    const usage = await cluster.usage(args.what, namespace);
    if (isRefusal(usage)) return usage;
    const missing = usage.length === 0 && namespace !== null ? await checkNamespace(cluster, namespace) : null;
    return missing ?? { usage, cluster: cluster.info.name };
  },
  answer: ({ usage, cluster }, args) => {
    if (usage.length === 0)
      return message("No metrics yet.", [
        { kind: "text", icon: "info", text: [`The metrics API of ${cluster} has no data for ${args.what} yet.`] },
      ]);
    const totals = new Map<string, { namespace: string | null; name: string; cpu: number; memory: number }>();
    for (const entry of usage) {
      const key = `${entry.namespace}/${entry.name}`;
      const sum = totals.get(key) ?? { namespace: entry.namespace, name: entry.name, cpu: 0, memory: 0 };
      totals.set(key, { ...sum, cpu: sum.cpu + entry.cpuMillicores, memory: sum.memory + entry.memoryBytes });
    }
    const rows = [...totals.values()]
      .sort((a, b) => b.cpu - a.cpu)
      .map((entry) => [
        ...(entry.namespace === null ? [] : [entry.namespace]),
        entry.name,
        `${entry.cpu}m`,
        formatMebibytes(entry.memory),
      ]);
    const columns = [...(args.what === "pods" ? ["NAMESPACE"] : []), "NAME", "CPU", "MEMORY"];
    const namespace = chooseNamespace(args);
    const place = namespace === null ? cluster : `${cluster} in ${namespace}`;
    const caption = `${counted(rows.length, args.what === "pods" ? "pod" : "node")} on ${place}`;
    const layout = { name: "NAME", verdict: ["CPU", "MEMORY"], ...(args.what === "pods" ? { shortName: "POD" } : {}) };
    return message(caption, [phoneTable({ caption, columns, rows }, layout)]);
  },
});

/** Returns null for all namespaces, and for nodes. */
function chooseNamespace(args: {
  readonly what: "pods" | "nodes";
  readonly allNamespaces: boolean;
  readonly namespace?: string | undefined;
}): string | null {
  return args.what === "pods" && !args.allNamespaces ? (args.namespace ?? null) : null;
}
