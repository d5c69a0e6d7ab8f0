// Adds a node to the test bed, whose pods' logs a stand-in for the kubelet serves from memory.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { fateKey } from "../../test/cluster/fate-stages.ts";
import { output, type TestCluster } from "../../test/cluster/test-cluster.ts";

export const logNode = "node-logs";
export const needle = "ECONNRESET";

/** Each container has so many lines. Returns how to stop the stand-in. */
export async function startLogNode(cluster: TestCluster, linesPerPod: number): Promise<() => void> {
  const admin = (words: string) => output(cluster.kubectl("admin", ...words.split(" ")));
  const metadata = {
    name: logNode,
    labels: { "kubernetes.io/hostname": logNode },
    annotations: { [fateKey]: "runs-commands" },
  };
  const node = { apiVersion: "v1", kind: "Node", metadata, spec: { unschedulable: true } };
  await output(cluster.kubectlWithInput("admin", JSON.stringify(node), "create", "-f", "-"));
  await admin(`wait --for=condition=Ready node/${logNode} --timeout=60s`);
  const address = await admin(`get node/${logNode} -o jsonpath={.status.addresses[?(@.type=="InternalIP")].address}`);
  if (address !== "127.0.0.1") throw new Error(`the API server would dial ${address}`);

  const plain = Array.from({ length: linesPerPod }, (_, index) => logLine(index));
  const stamped = plain.map(
    (line, index) => `${new Date(index * 1_000).toISOString().replace("Z", "000000Z")} ${line}`,
  );
  const pki = (file: string) => readFileSync(join(dirname(dirname(cluster.kubeconfig("admin"))), "pki", file));
  const server = createServer({ cert: pki("server.crt"), key: pki("server.key") }, ({ url = "" }, response) => {
    const query = new URL(url, "https://127.0.0.1").searchParams;
    const lines = query.get("timestamps") === "true" ? stamped : plain;
    response.end(lines.slice(-Number(query.get("tailLines") ?? linesPerPod)).join(""));
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");

  const status = { daemonEndpoints: { kubeletEndpoint: { Port: (server.address() as AddressInfo).port } } };
  await admin(`patch node/${logNode} --subresource=status -p ${JSON.stringify({ status })}`);
  return () => server.close().closeAllConnections();
}

export const logPath = (index: number): string => `/api/orders/${index * 7_919}`;

function logLine(index: number): string {
  const result = index % 500 === 7 ? `level=error msg="read ${needle}"` : 'level=info msg="request served"';
  const request = `method=GET path=${logPath(index)} client=10.4.${index % 250}.17`;
  return `${result} ${request} duration=${index % 90}ms\n`;
}
