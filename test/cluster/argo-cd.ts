// Starts Argo CD's real repo server and application controller on a test cluster, with a Git repository in a folder.
import { execFile } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { startRedis } from "../queues/redis-server.ts";
import type { Teardown } from "../support/test-env.ts";
import { type Started, startProcess, tailsOf } from "./component-process.ts";
import { filesOfModule } from "./operator-crds.ts";
import { freePorts } from "./ports.ts";
import { output, type TestCluster } from "./test-cluster.ts";

const namespace = "argocd";

/** Each commit is its files by path. Returns the repository's address and the hashes, oldest first. */
export async function createRepository(directory: string, commits: readonly Readonly<Record<string, object>>[]) {
  await mkdir(directory, { recursive: true });
  const author = ["-c", "user.name=Test", "-c", "user.email=test@acme.example"];
  const env = { PATH: process.env.PATH, HOME: directory };
  const git = async (...args: readonly string[]) =>
    (await promisify(execFile)("git", [...author, ...args], { cwd: directory, env })).stdout.trim();
  await git("init", "--initial-branch=main");
  const revisions: string[] = [];
  for (const files of commits) {
    for (const [path, object] of Object.entries(files)) {
      await mkdir(dirname(join(directory, path)), { recursive: true });
      await writeFile(join(directory, path), JSON.stringify(object));
    }
    await git("add", ".");
    await git("commit", "--message=Release");
    revisions.push(await git("rev-parse", "HEAD"));
  }
  return { repoURL: `file://${directory}`, revisions };
}

async function install(cluster: TestCluster): Promise<void> {
  const send = (text: string, ...args: readonly string[]) =>
    output(cluster.kubectlWithInput("admin", text, ...args, "-f", "-"));
  const crds = await filesOfModule(
    "argo-cd",
    "github.com/argoproj/argo-cd/v3",
    ["application", "applicationset", "appproject"].map((kind) => `manifests/crds/${kind}-crd.yaml`),
  );
  await send(crds, "apply", "--server-side");
  await send(crds, "wait", "--for=condition=Established");
  const named = (name: string) => ({ name, namespace, labels: { "app.kubernetes.io/part-of": "argocd" } });
  const items = [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
    { apiVersion: "v1", kind: "ConfigMap", metadata: named("argocd-cm") },
    { apiVersion: "v1", kind: "Secret", metadata: named("argocd-secret"), stringData: { "server.secretkey": "test" } },
  ];
  await send(JSON.stringify({ apiVersion: "v1", kind: "List", items }), "apply");
}

/** All of it listens on loopback only. The controller is not started yet. */
export async function installArgoCd(
  t: Teardown,
  cluster: TestCluster,
  { program, directory }: { readonly program: string; readonly directory: string },
) {
  await install(cluster);
  const redis = await startRedis(process.env);
  t.after(() => redis.stop());
  const environment = {
    PATH: process.env.PATH,
    HOME: directory,
    TMPDIR: directory,
    KUBECONFIG: cluster.kubeconfig("admin"),
    ARGOCD_FAKE_IN_CLUSTER: "true",
    ARGOCD_GPG_ENABLED: "false",
    ARGOCD_PLUGINSOCKFILEPATH: directory,
    ARGOCD_ASK_PASS_SOCK: join(directory, "ask-pass.sock"),
  };
  const started: Started[] = [];
  t.after(() => Promise.all(started.map((one) => one.stop())));
  const start = async (name: string, ...args: readonly string[]): Promise<Started> => {
    const logFile = join(directory, `${name}.log`);
    const one = await startProcess({ name, program, args: [name, ...args], logFile, environment, directory });
    started.push(one);
    return one;
  };
  const [port, metricsPort] = await freePorts(2);
  await start(
    "repo-server",
    ...["--address=127.0.0.1", `--port=${port}`, "--metrics-address=127.0.0.1", `--metrics-port=${metricsPort}`],
    ...[`--redis=127.0.0.1:${redis.port}`, "--disable-tls"],
  );
  return { startController: () => start("controller", namespace, `127.0.0.1:${port}`), logs: () => tailsOf(started) };
}
