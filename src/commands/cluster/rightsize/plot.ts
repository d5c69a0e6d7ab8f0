// Plots a container's use against its limit and its request.

import type { Attachment } from "../../../core/messages/message.ts";
import { plotFile } from "../../../core/messages/plot-file.ts";
import type { ContainerHistory, UsePeriod } from "../../../core/ports/container-use.ts";
import type { Finding, ResourceFinding } from "./findings.ts";
import { changeSize, findVerdict } from "./rank.ts";
import { findingName } from "./row.ts";

/** Shows the resource with the larger correction. The answer is whole without the plot. */
export async function readPlots(
  source: ContainerHistory,
  finding: Finding,
  { zone, ...period }: UsePeriod & { readonly zone: string },
): Promise<readonly Attachment[]> {
  const { workload, container, cpu, memory } = finding;
  const verdict = findVerdict(finding);
  const isCpu = verdict === "throttled" || (verdict !== "killed" && changeSize(cpu) > changeSize(memory));
  const shown = isCpu ? cpu : memory;
  const { namespace, ownerKind, runners } = workload;
  const workloads = runners.map(({ ref }) => ref.name);
  const { resource } = shown;
  const points = await source.containerUseLine({ ...period, namespace, ownerKind, workloads, container, resource });
  if (points === null) return [];
  const title = `${findingName(finding, { isCluster: true })}: ${isCpu ? "CPU cores" : "memory"}, the busiest pod`;
  const { fromMs, untilMs } = period;
  const picture = { title, fromMs, untilMs, zone, series: [{ name: "", points }], moments: [], bounds: levels(shown) };
  const text = `The plot of ${title} can't be drawn. The answer has its figures.`;
  return [plotFile({ ...picture, unit: isCpu ? "" : "bytes" }, text)];
}

/** Equal values share one line. */
function levels({ present, next }: ResourceFinding) {
  const all = [
    { value: present.limits, name: "limit" },
    { value: present.requests, name: "request" },
    ...(next.limits === present.limits ? [] : [{ value: next.limits, name: "new limit" }]),
    ...(next.requests === present.requests ? [] : [{ value: next.requests, name: "new request" }]),
  ];
  return [...Map.groupBy(all, ({ value }) => value)]
    .filter(([value]) => value > 0)
    .map(([value, same]) => ({ value, says: same.map(({ name }) => name).join(", ") }));
}
