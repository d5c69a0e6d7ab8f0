// Benchmark process that serves the demo's cluster with one Deployment for each end-to-end load worker.
import { putLanes } from "./change-workspace.ts";
import { sampleCluster } from "./sample-cluster.ts";
import { detailOf, servePart } from "./serve-part.ts";
import { clusterKind, runningTally } from "./work.ts";

export interface ChangeClusterOptions {
  readonly kubeconfig: string;
  readonly lanes: number;
}

await servePart(async () => {
  const { kubeconfig, lanes } = detailOf<ChangeClusterOptions>();
  const cluster = await sampleCluster(kubeconfig);
  putLanes(cluster, lanes);
  const calls = runningTally(() => cluster.requests(), clusterKind);
  return { facts: {}, answers: { calls }, stop: () => cluster.stop() };
});
