// Gives each waiting claim a volume, as a cluster's storage driver would.
import { setTimeout as sleep } from "node:timers/promises";
import { output, type TestCluster } from "../cluster/test-cluster.ts";
import { listOf } from "../support/run-init.ts";

const pollMs = 3_000;

export async function provideVolumes(cluster: TestCluster, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const { items } = JSON.parse(await output(cluster.kubectl("admin", "get", "pvc", "-A", "-o", "json")));
    const volumes = items.filter(({ spec }) => spec.volumeName === undefined).map(volumeFor);
    if (volumes.length > 0)
      await output(cluster.kubectlWithInput("admin", JSON.stringify(listOf(...volumes)), "apply", "-f", "-"));
    await sleep(pollMs);
  }
}

function volumeFor({ metadata: { namespace, name, uid }, spec }): object {
  const { accessModes, storageClassName, volumeMode, resources } = spec;
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name: `pvc-${uid}` },
    spec: {
      accessModes,
      storageClassName,
      volumeMode,
      capacity: resources.requests,
      claimRef: { namespace, name, uid },
      csi: { driver: "csi.example.test", volumeHandle: uid },
    },
  };
}
