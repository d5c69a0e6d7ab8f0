// A fake kubelet that runs a pod's command as a local process and reports its exit.
// It pulls no image, so it uses this machine's programs.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Json, listAt, mapAt, textAt } from "../../../src/core/json/json.ts";
import type { ServerLocation } from "../../postgres/server.ts";
import type { Api } from "./api.ts";

/** For a pod's template: kwok leaves such a pod alone, and the stand-in finds it. */
export const localMetadata =
  "{ annotations: { countersign.test/fate: local }, labels: { countersign.test/local: pod } }";
const accountPath = "/var/run/secrets/kubernetes.io/serviceaccount";

export interface Node extends ServerLocation {
  readonly api: Api;
  /** What stands for every NFS volume. */
  readonly share: string;
  /** By the pod's name. */
  readonly logs: Map<string, string>;
}

export async function runPendingPods(node: Node): Promise<void> {
  const query = "labelSelector=countersign.test/local&fieldSelector=status.phase=Pending,spec.nodeName!=";
  for (const pod of listAt(await node.api.call("GET", `/api/v1/pods?${query}`), "items")) {
    const container = mapAt(pod, "spec", "containers", 0);
    const { exitCode, log } = await runContainer(node, pod, container);
    const name = textAt(pod, "metadata", "name");
    node.logs.set(name, log);
    const ended = { name: textAt(container, "name"), state: { terminated: { exitCode } } };
    const status = { phase: exitCode === 0 ? "Succeeded" : "Failed", containerStatuses: [ended] };
    await node.api.call("PATCH", `${beside(pod)}/pods/${name}/status`, { status });
  }
}

const beside = (pod: Json): string => `/api/v1/namespaces/${textAt(pod, "metadata", "namespace")}`;

async function runContainer(node: Node, pod: Json, container: Json): Promise<{ exitCode: number; log: string }> {
  const own = mkdtempSync(join(node.directory, "pod-"));
  chmodSync(own, 0o777);
  const mountAt = (path: string) => listAt(container, "volumeMounts").some((one) => textAt(one, "mountPath") === path);
  if (mountAt(accountPath)) await mountAccount(node.api, pod, own);
  const words = [...listAt(container, "command"), ...listAt(container, "args")];
  const [program = "", ...args] = words.map((word) => String(word).replaceAll(accountPath, own));
  const { hostname, port } = new URL(node.api.server);
  const env = {
    PATH: `${dirname(node.programs.initdb)}:/usr/bin:/bin`,
    HOME: own,
    TMPDIR: own,
    KUBERNETES_SERVICE_HOST: hostname,
    KUBERNETES_SERVICE_PORT: port,
    ...(await variablesOf(node.api, pod, container)),
  };
  const cwd = mountAt(textAt(container, "workingDir")) ? node.share : own;
  // Detached, it has no terminal, as in a container.
  const child = spawn(program, args, { ...node.as, env, cwd, detached: true, timeout: 60_000 });
  child.stdin.end();
  const chunks: Buffer[] = [];
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk: Buffer) => chunks.push(chunk));
  await once(child, "close");
  return { exitCode: child.exitCode ?? 137, log: Buffer.concat(chunks).toString() };
}

async function mountAccount(api: Api, pod: Json, directory: string): Promise<void> {
  const path = `${beside(pod)}/serviceaccounts/${textAt(pod, "spec", "serviceAccountName")}/token`;
  writeFileSync(join(directory, "token"), textAt(await api.call("POST", path, {}), "status", "token"));
  writeFileSync(join(directory, "ca.crt"), api.caPem);
  writeFileSync(join(directory, "namespace"), textAt(pod, "metadata", "namespace"));
}

/** From the pod's own namespace only. */
async function variablesOf(api: Api, pod: Json, container: Json): Promise<Record<string, string>> {
  const variables: Record<string, string> = {};
  for (const from of listAt(container, "envFrom")) {
    const secret = textAt(from, "secretRef", "name");
    const source = secret === "" ? `configmaps/${textAt(from, "configMapRef", "name")}` : `secrets/${secret}`;
    Object.assign(variables, await dataOf(api, `${beside(pod)}/${source}`));
  }
  for (const one of listAt(container, "env")) {
    const { name, key } = mapAt(one, "valueFrom", "secretKeyRef");
    const value = (await dataOf(api, `${beside(pod)}/secrets/${name}`))[String(key)];
    if (value === undefined) throw new Error(`the Secret ${name} has no key ${key}`);
    variables[textAt(one, "name")] = value;
  }
  return variables;
}

/** Of a ConfigMap or a Secret. */
export async function dataOf(api: Api, path: string): Promise<Record<string, string>> {
  const object = await api.call("GET", path);
  const decode = textAt(object, "kind") === "Secret" ? atob : String;
  return Object.fromEntries(Object.entries(mapAt(object, "data")).map(([key, one]) => [key, decode(String(one))]));
}
