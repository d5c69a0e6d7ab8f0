// Adds a node whose pods run `exec` as local processes, with their exit codes and an input that ends (go/kwok/main.go).
import { dirname, join } from "node:path";
import { programsFor } from "./build.ts";
import { type Started, startProcess } from "./component-process.ts";
import { fateKey } from "./fate-stages.ts";
import { freePort } from "./ports.ts";
import { probe } from "./probe.ts";
import { output, type TestCluster } from "./test-cluster.ts";
import { until } from "./until.ts";

export const execNode = "node-exec";

/** For a cluster that the test has started itself. Only pods that name the node get there. It may be started again. */
export async function startExecNode(cluster: TestCluster, folder: string): Promise<Started> {
  const say = (line: string) => void process.stderr.write(`test bed: ${line}\n`);
  const program = (await programsFor({ environment: process.env, say }, ["exec-runtime"])).get("exec-runtime") ?? "";
  const workspace = dirname(dirname(cluster.kubeconfig("admin")));
  const port = await freePort();
  const runtime = await startProcess({
    name: "exec-runtime",
    program,
    args: [`${port}`, join(workspace, "pki", "server.crt"), join(workspace, "pki", "server.key")],
    logFile: join(workspace, "logs", "exec-runtime.log"),
    environment: { PATH: process.env.PATH },
    directory: folder,
  });
  const health = { url: `https://127.0.0.1:${port}/healthz`, caPem: cluster.caPem, token: "none" };
  await until({ what: runtime.name, withinMs: 30_000, hopeless: runtime.ended }, () => probe(health));
  // kwok sends no heartbeat for a node with a fate, which would put its own port back. It ignores a node without labels.
  const labels = { "kubernetes.io/hostname": execNode };
  const metadata = { name: execNode, labels, annotations: { [fateKey]: "runs-commands" } };
  const node = { apiVersion: "v1", kind: "Node", metadata, spec: { unschedulable: true } };
  await output(cluster.kubectlWithInput("admin", JSON.stringify(node), "apply", "-f", "-"));
  await output(cluster.kubectl("admin", "wait", "--for=condition=Ready", `node/${execNode}`, "--timeout=60s"));
  const patch = JSON.stringify({ status: { daemonEndpoints: { kubeletEndpoint: { Port: port } } } });
  await output(cluster.kubectl("admin", "patch", `node/${execNode}`, "--subresource=status", "-p", patch));
  return runtime;
}
