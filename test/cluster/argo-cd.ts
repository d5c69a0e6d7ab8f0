// Starts Argo CD's real repo server and application controller on a test cluster, with a Git repository in a folder.
import { execFile } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import { delimiter, dirname, join } from "node:path";
import { promisify } from "node:util";
import { startRedis } from "../queues/redis-server.ts";
import type { Teardown } from "../support/test-env.ts";
import { programsFor } from "./build.ts";
import { type Started, startProcess, tailsOf } from "./component-process.ts";
import { filesOfModule } from "./operator-crds.ts";
import { freePorts } from "./ports.ts";
import { output, type TestCluster } from "./test-cluster.ts";

const namespace = "argocd";

/** A file is its text, or an object that is written as JSON. */
export type Files = Readonly<Record<string, object | string>>;

/** Returns the repository's address and the hashes, oldest first. `commit` adds another. */
export async function createRepository(directory: string, commits: readonly Files[]) {
  await mkdir(directory, { recursive: true });
  const author = ["-c", "user.name=Test", "-c", "user.email=test@acme.example"];
  const env = { PATH: process.env.PATH, HOME: directory };
  const git = async (...args: readonly string[]) =>
    (await promisify(execFile)("git", [...author, ...args], { cwd: directory, env })).stdout.trim();
  const commit = async (files: Files): Promise<string> => {
    for (const [path, content] of Object.entries(files)) {
      await mkdir(dirname(join(directory, path)), { recursive: true });
      await writeFile(join(directory, path), typeof content === "string" ? content : JSON.stringify(content));
    }
    await git("add", ".");
    await git("commit", "--message=Release");
    return git("rev-parse", "HEAD");
  };
  await git("init", "--initial-branch=main");
  const revisions: string[] = [];
  for (const files of commits) revisions.push(await commit(files));
  return { repoURL: `file://${directory}`, revisions, commit };
}

const crdModules = {
  current: ["argo-cd", "github.com/argoproj/argo-cd/v3"],
  "2.14": ["argo-cd-2", "github.com/argoproj/argo-cd/v2"],
} as const;

export type Crds = keyof typeof crdModules;

const send = (cluster: TestCluster, text: string, ...args: readonly string[]) =>
  output(cluster.kubectlWithInput("admin", text, ...args, "-f", "-"));

/** Also replaces those of another version. */
export async function installCrds(cluster: TestCluster, version: Crds): Promise<void> {
  const [folder, module] = crdModules[version];
  const paths = ["application", "applicationset", "appproject"].map((kind) => `manifests/crds/${kind}-crd.yaml`);
  const crds = await filesOfModule(folder, module, paths);
  await send(cluster, crds, "apply", "--server-side");
  await send(cluster, crds, "wait", "--for=condition=Established");
}

/** What a controller needs in its namespace. `data` is that of `argocd-cm`. */
export function settingsOf(namespace: string, data: Readonly<Record<string, string>> = {}) {
  const named = (name: string) => ({ name, namespace, labels: { "app.kubernetes.io/part-of": "argocd" } });
  return [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
    { apiVersion: "v1", kind: "ConfigMap", metadata: named("argocd-cm"), data },
    { apiVersion: "v1", kind: "Secret", metadata: named("argocd-secret"), stringData: { "server.secretkey": "test" } },
  ];
}

/** All of it listens on loopback only. The controllers are not started yet. */
export async function installArgoCd(
  t: Teardown,
  cluster: TestCluster,
  { directory, crds = "current" }: { readonly directory: string; readonly crds?: Crds },
) {
  const say = (line: string) => process.stderr.write(`test bed: ${line}\n`);
  const programs = await programsFor({ environment: process.env, say }, ["argo-cd", "helm"]);
  const program = programs.get("argo-cd") ?? "";
  await installCrds(cluster, crds);
  await send(cluster, JSON.stringify({ apiVersion: "v1", kind: "List", items: settingsOf(namespace) }), "apply");
  // The repo server runs this script of Argo CD's image for every commit, also without GnuPG.
  const [script, bin] = ["git-verify-wrapper.sh", join(directory, "bin")];
  await mkdir(bin);
  await writeFile(join(bin, script), await filesOfModule(...crdModules.current, [`hack/${script}`]), { mode: 0o755 });
  const redis = await startRedis(process.env);
  t.after(() => redis.stop());
  const environment = {
    PATH: [bin, dirname(programs.get("helm") ?? ""), process.env.PATH].join(delimiter),
    HOME: directory,
    TMPDIR: directory,
    KUBECONFIG: cluster.kubeconfig("admin"),
    ARGOCD_FAKE_IN_CLUSTER: "true",
    ARGOCD_GPG_ENABLED: "false",
    ARGOCD_PLUGINSOCKFILEPATH: bin,
    ARGOCD_ASK_PASS_SOCK: join(directory, "ask-pass.sock"),
  };
  const started: Started[] = [];
  t.after(() => Promise.all(started.map((one) => one.stop())));
  const start = async (name: string, ...args: readonly string[]): Promise<Started> => {
    const logFile = join(directory, `${name}-${started.length}.log`);
    const one = await startProcess({ name, program, args: [name, ...args], logFile, environment, directory });
    started.push(one);
    return one;
  };
  const [port, metricsPort] = await freePorts(2);
  await start(
    "repo-server",
    ...["--address=127.0.0.1", `--port=${port}`, "--metrics-address=127.0.0.1", `--metrics-port=${metricsPort}`],
    ...[`--redis=127.0.0.1:${redis.port}`, "--disable-tls", "--client-ca-path="],
  );
  return {
    startController: (home = namespace, ...appNamespaces: readonly string[]) =>
      start("controller", home, `127.0.0.1:${port}`, ...appNamespaces),
    startApplicationSets: () => start("applicationsets", namespace),
    /** Which program has ended by itself, if any. */
    ended: () => started.filter((one) => one.ended() !== undefined).map((one) => `${one.name}: ${one.ended()}`)[0],
    logs: () => tailsOf(started),
  };
}
