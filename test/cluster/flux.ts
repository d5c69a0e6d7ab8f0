// Starts Flux's real source, kustomize and Helm controllers on a test cluster, and a server for their Git and Helm repositories.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import type { Teardown } from "../support/test-env.ts";
import { programsFor } from "./build.ts";
import { type Started, startProcess, tailsOf } from "./component-process.ts";
import type { ComponentName } from "./components.ts";
import { startEgressProxy } from "./egress.ts";
import { filesOfModule } from "./operator-crds.ts";
import { freePorts } from "./ports.ts";
import { output, type TestCluster } from "./test-cluster.ts";

const run = promisify(execFile);
const sourceKinds = [
  "buckets",
  "externalartifacts",
  "gitrepositories",
  "helmcharts",
  "helmrepositories",
  "ocirepositories",
];

const kindsOf = { source: sourceKinds, kustomize: ["kustomizations"], helm: ["helmreleases"] } as const;

type Controller = keyof typeof kindsOf;

async function installCrds(cluster: TestCluster, controllers: readonly Controller[]): Promise<void> {
  const of = (controller: string, kinds: readonly string[]) =>
    filesOfModule(
      controller === "helm" ? "helm-controller" : "flux",
      `github.com/fluxcd/${controller}-controller`,
      kinds.map((kind) => `config/crd/bases/${controller}.toolkit.fluxcd.io_${kind}.yaml`),
    );
  const files = controllers.map((controller) => of(controller, kindsOf[controller]));
  const crds = (await Promise.all(files)).join("---\n");
  await output(cluster.kubectlWithInput("admin", crds, "apply", "--server-side", "-f", "-"));
  await output(cluster.kubectlWithInput("admin", crds, "wait", "--for=condition=Established", "-f", "-"));
}

/** They act in all namespaces, as admin. They listen on loopback only, and all else that they dial goes to a proxy that refuses it. */
export async function startFlux(
  t: Teardown,
  cluster: TestCluster,
  controllers: readonly Controller[] = ["source", "kustomize", "helm"],
): Promise<{ readonly logs: () => Promise<string> }> {
  const say = (line: string) => process.stderr.write(`test bed: ${line}\n`);
  const programs = await programsFor(
    { environment: process.env, say },
    controllers.map((name) => `${name}-controller` as const),
  );
  await installCrds(cluster, controllers);
  const directory = await mkdtemp(join(tmpdir(), "countersign-flux-"));
  const file = (...path: readonly string[]): string => join(directory, ...path);
  await Promise.all(["logs", "artifacts"].map((name) => mkdir(file(name))));
  const proxy = await startEgressProxy({ file });
  const started: Started[] = [];
  t.after(async () => {
    await Promise.all(started.map((one) => one.stop()));
    await proxy.stop();
    await rm(directory, { recursive: true, force: true });
  });
  const environment = {
    HOME: directory,
    TMPDIR: directory,
    KUBECONFIG: cluster.kubeconfig("admin"),
    ...proxy.variables,
    // The cloud libraries go around a proxy for their metadata services. Only a source with a `provider` would use them.
    AWS_EC2_METADATA_DISABLED: "true",
    GCE_METADATA_HOST: new URL(proxy.variables.HTTP_PROXY).host,
  };
  const storage = `127.0.0.1:${(await freePorts(1))[0]}`;
  const flags: Partial<Record<ComponentName, readonly string[]>> = {
    "source-controller": [
      `--storage-path=${file("artifacts")}`,
      `--storage-addr=${storage}`,
      `--storage-adv-addr=${storage}`,
    ],
    "kustomize-controller": ["--no-remote-bases", "--feature-gates=ExternalArtifact=true"],
    // It would wait ten minutes for a running upgrade.
    "helm-controller": ["--graceful-shutdown-timeout=1s"],
  };
  for (const [name, program] of programs) {
    const args = ["--metrics-addr=0", "--health-addr=0", "--requeue-dependency=1s", ...(flags[name] ?? [])];
    started.push(
      await startProcess({ name, program, args, logFile: file("logs", `${name}.log`), environment, directory }),
    );
  }
  return { logs: () => tailsOf(started) };
}

export interface Repositories {
  readonly gitUrl: string;
  readonly helmUrl: string;
  /** Commits these files, by path, to the branch main. Returns the hash. */
  readonly commit: (files: Readonly<Record<string, object>>) => Promise<string>;
  /** Adds a version of a chart with one template. */
  readonly publish: (chart: string, version: string, template: string) => Promise<void>;
}

/** Flux takes no `file://` address, so Git is served over its smart HTTP protocol. Needs `git` and `tar`. */
export async function serveRepositories(t: Teardown): Promise<Repositories> {
  const directory = await mkdtemp(join(tmpdir(), "countersign-repositories-"));
  const [work, charts] = [join(directory, "git"), join(directory, "charts")];
  await Promise.all([mkdir(work), mkdir(charts)]);
  const env = { PATH: process.env.PATH, HOME: directory };
  const author = ["-c", "user.name=Test", "-c", "user.email=test@acme.example"];
  const git = async (...args: readonly string[]) =>
    (await run("git", [...author, ...args], { cwd: work, env })).stdout.trim();
  await git("init", "--initial-branch=main");
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<unknown> => {
    const isListing = request.url === "/fleet.git/info/refs?service=git-upload-pack";
    if (isListing || request.url === "/fleet.git/git-upload-pack") {
      response.setHeader("content-type", `application/x-git-upload-pack-${isListing ? "advertisement" : "result"}`);
      if (isListing) response.write("001e# service=git-upload-pack\n0000");
      const args = ["upload-pack", "--stateless-rpc", ...(isListing ? ["--advertise-refs"] : []), work];
      const child = spawn("git", args, { env, stdio: ["pipe", "pipe", "ignore"] });
      request.pipe(child.stdin.on("error", () => response.destroy()));
      return child.stdout.pipe(response);
    }
    const [, name] = /^\/charts\/([\w.-]+)$/.exec(request.url ?? "") ?? [];
    const body = name === undefined ? null : await readFile(join(charts, name)).catch(() => null);
    return response.writeHead(body === null ? 404 : 200).end(body);
  };
  const server = createServer((request, response) => void answer(request, response)).listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => {
    server.close().closeAllConnections();
    return rm(directory, { recursive: true, force: true });
  });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const write = async (path: string, content: object) => {
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, JSON.stringify(content));
  };
  const entries: Record<string, readonly object[]> = {};
  return {
    gitUrl: `${url}/fleet.git`,
    helmUrl: `${url}/charts`,
    async commit(files) {
      for (const [path, object] of Object.entries(files)) await write(join(work, path), object);
      await git("add", ".");
      await git("commit", "--message=Release");
      return git("rev-parse", "HEAD");
    },
    async publish(name, version, template) {
      const [chart, archive] = [{ apiVersion: "v2", name, version }, `${name}-${version}.tgz`];
      await write(join(charts, name, "Chart.yaml"), chart);
      await mkdir(join(charts, name, "templates"), { recursive: true });
      await writeFile(join(charts, name, "templates", "object.yaml"), template);
      await run("tar", ["-czf", archive, name], { cwd: charts, env });
      entries[name] = [{ ...chart, urls: [archive] }, ...(entries[name] ?? [])];
      await write(join(charts, "index.yaml"), { apiVersion: "v1", entries });
    },
  };
}
