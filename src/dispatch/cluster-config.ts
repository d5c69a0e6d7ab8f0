// Finds the configuration of a cluster by its name.

import type { ClusterConfig } from "../core/config/config.ts";
import type { Deps } from "./deps.ts";

export function clusterConfig(deps: Pick<Deps, "config">, name: string): ClusterConfig | undefined {
  return deps.config.clusters.find((cluster) => cluster.name === name);
}
