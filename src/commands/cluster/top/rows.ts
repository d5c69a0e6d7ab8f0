// Adds up and sorts the use of pods, containers or nodes, as the rows of `top`.

import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Usage } from "../../../core/ports/clusters.ts";
import { cpuMillicores, formatMebibytes, parseBytes } from "../../../kubernetes/quantity.ts";

interface Layout {
  readonly what: "pods" | "nodes";
  readonly containers: boolean;
  readonly sortBy: "cpu" | "memory" | undefined;
}

export interface UsageTable {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

const addUp = (parts: readonly Usage[]): Usage =>
  parts.reduce((sum, part) => ({
    namespace: sum.namespace,
    name: sum.name,
    container: null,
    cpuMillicores: sum.cpuMillicores + part.cpuMillicores,
    memoryBytes: sum.memoryBytes + part.memoryBytes,
  }));

/** The columns have kubectl's names. The containers of a pod stay together. */
export function usageTable(usage: readonly Usage[], nodes: readonly KubeObject[], layout: Layout): UsageTable {
  const key = layout.sortBy === "memory" ? "memoryBytes" : "cpuMillicores";
  const groups = [...Map.groupBy(usage, ({ namespace, name }) => `${namespace}/${name}`).values()]
    .map((parts) => ({ total: addUp(parts), parts: parts.sort((a, b) => b[key] - a[key]) }))
    .sort((a, b) => b.total[key] - a.total[key]);
  const totals = groups.map(({ total }) => total);
  if (layout.what === "nodes") return nodeTable(totals, nodes);
  return {
    columns: ["NAMESPACE", ...(layout.containers ? ["POD"] : []), "NAME", "CPU(cores)", "MEMORY(bytes)"],
    rows: (layout.containers ? groups.flatMap(({ parts }) => parts) : totals).map((one) => [
      one.namespace ?? "",
      one.name,
      ...(layout.containers ? [one.container ?? ""] : []),
      `${one.cpuMillicores}m`,
      formatMebibytes(one.memoryBytes),
    ]),
  };
}

function nodeTable(totals: readonly Usage[], nodes: readonly KubeObject[]): UsageTable {
  const byName = new Map(nodes.map((node) => [textAt(node, "metadata", "name"), node]));
  const percent = (part: number, whole: number) => (whole === 0 ? "<unknown>" : `${Math.floor((100 * part) / whole)}%`);
  const rows = totals.map(({ name, cpuMillicores: cpu, memoryBytes: memory }) => {
    const allocatable = (resource: string) => textAt(byName.get(name), "status", "allocatable", resource);
    const [cpuShare, memoryShare] = [
      percent(cpu, cpuMillicores(allocatable("cpu"))),
      percent(memory, parseBytes(allocatable("memory"))),
    ];
    return [name, `${cpu}m`, cpuShare, formatMebibytes(memory), memoryShare];
  });
  return { columns: ["NAME", "CPU(cores)", "CPU(%)", "MEMORY(bytes)", "MEMORY(%)"], rows };
}
