// Finds the chart repositories among the outside systems.

import type { ChartRepository, ChartSource } from "./chart-repositories.ts";
import type { Systems } from "./systems.ts";

export const chartSystem = "helm-repositories";

/** Returns the repositories from which this cluster's releases may get charts, in the configuration's order. */
export function chartRepositoriesFor(systems: Pick<Systems, "instances">, cluster: string): readonly ChartRepository[] {
  return systems
    .instances(chartSystem)
    .filter(({ clusters }) => clusters.length === 0 || clusters.includes(cluster))
    .map(({ name, port }) => ({ ...(port as ChartSource), name }));
}
