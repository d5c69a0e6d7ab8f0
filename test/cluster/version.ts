// Holds a cluster to the version that a run asks for. A missing program would otherwise be replaced by the built one unnoticed.
import { output, type TestCluster } from "./test-cluster.ts";

/** Stops the cluster and throws unless its API server reports that version, such as `1.30.3`. */
export async function requireVersion(cluster: Pick<TestCluster, "kubectl" | "stop">, wanted: string): Promise<void> {
  const { gitVersion } = JSON.parse(await output(cluster.kubectl("admin", "get", "--raw", "/version")));
  const [release] = String(gitVersion).split(/[-+]/);
  if (release === `v${wanted}`) return;

  await cluster.stop();
  throw new Error(`This run is for Kubernetes ${wanted}, but the API server is ${gitVersion}.`);
}
