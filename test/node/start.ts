// Starts a registry, containerd and a kubelet in the sandbox, and makes that node the cluster's only one.
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { access } from "node:fs/promises";
import { join } from "node:path";
import { type Started, startProcess, tailsOf } from "../cluster/component-process.ts";
import { fateKey } from "../cluster/fate-stages.ts";
import { output, type TestCluster } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { busyboxLayer, pushImage, registry } from "./images.ts";
import { relayToLoopback, startDns } from "./network.ts";
import { containerdSettings, dnsAddress, kubeletSettings, networkSettings, registrySettings } from "./settings.ts";

export const nodeName = "real-node";

export async function startNode(cluster: TestCluster): Promise<void> {
  const running: Started[] = [];
  await bringUpNode(cluster, running).catch(async (cause) => {
    throw new Error(`The node did not come up: ${cause.message}\n${await tailsOf(running)}`, { cause });
  });
}

async function bringUpNode(cluster: TestCluster, running: Started[]): Promise<void> {
  const [folder, kubeconfig] = [process.env.TEST_NODE, cluster.kubeconfig("admin")];
  const admin = (...args: string[]) => output(cluster.kubectl("admin", ...args));
  const start = async (name: string, ...args: string[]) =>
    running.push(
      await startProcess({ name, program: name, args, logFile: `/var/log/${name}.log`, environment: process.env }),
    );
  const hopeless = () => running.find((one) => one.ended())?.name.concat(" has ended");
  const waitFor = (what: string, ask: () => Promise<unknown>) => until({ what, withinMs: 90_000, hopeless }, ask);
  const write = (name: string, value: unknown): string => {
    const file = join(folder, "settings", name);
    writeFileSync(file, typeof value === "string" ? value : JSON.stringify(value));
    return file;
  };
  mkdirSync(join(folder, "settings"));
  write("pods.conflist", networkSettings);
  await start("docker-registry", "serve", write("registry.yaml", registrySettings));
  await start("containerd", "--config", write("containerd.toml", containerdSettings(folder)));
  await relayToLoopback("10.96.0.1", 443, Number(new URL(cluster.server).port));
  await startDns(dnsAddress);
  await waitFor("the registry", () => fetch(`http://${registry}/v2/`));
  const layers = [busyboxLayer()];
  await pushImage("pause:1", layers, { Entrypoint: ["/bin/sleep", "2147483647"], User: "65535" });
  await pushImage("busybox:1", layers, { Cmd: ["sh"] });
  await admin("delete", "nodes", "--all");
  await waitFor("containerd", () => access("/run/containerd/containerd.sock").then(() => true));
  const config = write("kubelet.yaml", kubeletSettings(join(kubeconfig, "../../pki")));
  // kwok leaves a node with this label alone. A cloud provider may set the address, and the egress proxy allows only loopback.
  await start(
    "kubelet",
    `--config=${config}`,
    `--kubeconfig=${kubeconfig}`,
    `--node-labels=${fateKey}=dead`,
    "--cloud-provider=external",
  );
  await waitFor("the node", () => admin("wait", "--for=condition=Ready", "node", nodeName, "--timeout=5s"));
  const status = { addresses: [{ type: "InternalIP", address: "127.0.0.1" }] };
  await admin("patch", "node", nodeName, "--subresource=status", "--type=merge", "-p", JSON.stringify({ status }));
  await waitFor("the taint's removal", () =>
    admin("taint", "node", nodeName, "node.cloudprovider.kubernetes.io/uninitialized-"),
  );
  await output(cluster.kubectlWithInput("admin", JSON.stringify(storage()), "create", "-f", "-"));
}

/** There is no provisioner. The volumes are `local`, since the kubelet applies no `fsGroup` to a `hostPath`. */
function storage() {
  const storageClass = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "local", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
    provisioner: "kubernetes.io/no-provisioner",
  };
  const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "In", values: [nodeName] }];
  const volumes = ["a", "b", "c", "d"].map((name) => {
    const path = `/var/lib/volumes/${name}`;
    mkdirSync(path, { recursive: true });
    // A file system of its own, as a cloud's disk is.
    execFileSync("mount", ["-t", "tmpfs", "-o", "mode=755", "tmpfs", path]);
    const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
    const spec = {
      storageClassName: "local",
      capacity: { storage: "20Gi" },
      accessModes: ["ReadWriteOnce"],
      local: { path },
      nodeAffinity,
    };
    return { apiVersion: "v1", kind: "PersistentVolume", metadata: { name }, spec };
  });
  return { apiVersion: "v1", kind: "List", items: [storageClass, ...volumes] };
}
