// Adds a node to the test bed, with 200 pods whose logs a stand-in for the kubelet serves from memory.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { fateKey } from "../../test/cluster/fate-stages.ts";
import { createNamespace, output, type TestCluster } from "../../test/cluster/test-cluster.ts";

export const podCount = 200;
export const linesPerPod = 1_000;
export const needle = "ECONNRESET";
const node = "node-logs";

const lines = Array.from({ length: linesPerPod }, (_, at) => {
  const result = at % 500 === 7 ? `level=error msg="read ${needle}"` : 'level=info msg="request served"';
  return `${result} method=GET path=/api/orders/${at * 7_919} client=10.4.${at % 250}.17 duration=${at % 90}ms\n`;
});
const plain = Buffer.from(lines.join(""));
const stamped = Buffer.from(
  lines.map((line, at) => `${new Date(at * 1_000).toISOString().replace("Z", "000000Z")} ${line}`).join(""),
);

/** Returns how to stop the stand-in. */
export async function startLogNode(cluster: TestCluster, namespace: string): Promise<() => void> {
  const admin = (words: string) => output(cluster.kubectl("admin", ...words.split(" ")));
  const create = (items: readonly object[]) =>
    output(
      cluster.kubectlWithInput(
        "admin",
        JSON.stringify({ apiVersion: "v1", kind: "List", items }),
        "create",
        "--validate=false",
        "-f",
        "-",
      ),
    );
  const metadata = {
    name: node,
    labels: { "kubernetes.io/hostname": node },
    annotations: { [fateKey]: "runs-commands" },
  };
  await createNamespace(cluster, namespace);
  await create([{ apiVersion: "v1", kind: "Node", metadata, spec: { unschedulable: true } }]);
  await admin(`wait --for=condition=Ready node/${node} --timeout=60s`);
  const address = await admin(`get node/${node} -o jsonpath={.status.addresses[?(@.type=="InternalIP")].address}`);
  if (address !== "127.0.0.1") throw new Error(`the API server would dial ${address}`);
  await admin(`-n ${namespace} create deployment web --image=registry.test/app:v1`);
  await create(
    Array.from({ length: podCount }, (_, at) => ({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: `ledger-${at}`, namespace, labels: { tier: "books" } },
      spec: { nodeName: node, containers: [{ name: "app", image: "registry.test/app:v1" }] },
    })),
  );
  const pki = (file: string) => readFileSync(join(dirname(dirname(cluster.kubeconfig("admin"))), "pki", file));
  const server = createServer({ cert: pki("server.crt"), key: pki("server.key") }, ({ url = "" }, response) => {
    response.end(url.includes("timestamps=true") ? stamped : plain);
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  const status = { daemonEndpoints: { kubeletEndpoint: { Port: (server.address() as AddressInfo).port } } };
  await admin(`patch node/${node} --subresource=status -p ${JSON.stringify({ status })}`);
  return () => server.close().closeAllConnections();
}
