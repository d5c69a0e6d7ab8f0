// Plays a CSI driver on a real API server: it gives a claim a volume, and reports a new capacity.
import type { JsonObject } from "../../src/core/json/json.ts";
import { output, type TestCluster } from "./test-cluster.ts";
import { until } from "./until.ts";

interface Claim {
  readonly namespace: string;
  readonly name: string;
  readonly size: string;
}

const driver = "csi.example.test";

const read = (cluster: TestCluster, { namespace, name }: Claim, path: string) =>
  output(cluster.kubectl("admin", "-n", namespace, "get", "pvc", name, "-o", `jsonpath={${path}}`));

const create = (cluster: TestCluster, object: JsonObject) =>
  output(cluster.kubectlWithInput("admin", JSON.stringify(object), "create", "-f", "-"));

/** Creates a class and a volume for this claim alone, and returns the claim's manifest. */
export async function createVolumeFor(
  cluster: TestCluster,
  claim: Claim,
  allowVolumeExpansion = true,
): Promise<JsonObject> {
  const { namespace, name, size: storage } = claim;
  const own = `${namespace}-${name}`;
  const shared = { accessModes: ["ReadWriteOnce"], storageClassName: own };
  const items: JsonObject[] = [
    {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name: own },
      provisioner: driver,
      allowVolumeExpansion,
    },
    {
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name: own },
      spec: { ...shared, capacity: { storage }, csi: { driver, volumeHandle: own } },
    },
  ];
  await create(cluster, { apiVersion: "v1", kind: "List", items });
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name, namespace },
    spec: { ...shared, volumeName: own, resources: { requests: { storage } } },
  };
}

/** The real controller binds it. */
export async function createBoundClaim(cluster: TestCluster, claim: Claim, allowVolumeExpansion = true): Promise<void> {
  await create(cluster, await createVolumeFor(cluster, claim, allowVolumeExpansion));
  await until({ what: `${claim.name} to be bound`, withinMs: 40_000 }, async () =>
    (await read(cluster, claim, ".status.phase")) === "Bound" ? true : undefined,
  );
}

export async function growWhenAsked(cluster: TestCluster, claim: Claim): Promise<void> {
  const { namespace, name, size } = claim;
  await until({ what: `${name} to ask for ${size}`, withinMs: 40_000 }, async () =>
    (await read(cluster, claim, ".spec.resources.requests.storage")) === size ? true : undefined,
  );
  const patch = JSON.stringify({ status: { capacity: { storage: size } } });
  await output(cluster.kubectl("admin", "-n", namespace, "patch", "pvc", name, "--subresource=status", "-p", patch));
}
