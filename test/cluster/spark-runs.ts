// Plays spark-submit, Spark and the kubelet for the real Spark Operator, with the demo's jobs. It writes only pods.
import { glob, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { ended, type Observed, started, submitted } from "../../demo/spark/job.ts";
import { asClusterName } from "../../src/core/ids.ts";
import { isJsonObject, type JsonObject, listAt, mapAt, textAt } from "../../src/core/json/json.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { Api, defaultTiming } from "../../src/integrations/kubernetes/api.ts";
import { connect } from "../../src/integrations/kubernetes/connect.ts";
import { ClusterHttp } from "../../src/integrations/kubernetes/request.ts";
import { appLabel } from "../../src/kubernetes/spark/application.ts";
import {
  appState,
  driverPodName,
  type Exit,
  listExecutors,
  parseExit,
  submissionId,
} from "../../src/kubernetes/spark/state.ts";

/** Hands its arguments over in a file. Like the real one, it ends once the driver's pod exists. */
const sparkSubmit = `#!/bin/sh
cd "$SPARK_HOME" && printf '%s\\n' "$@" > $$ && mv $$ $$.args || exit 1
while [ -e $$.args ]; do sleep 0.1; done
`;
const submissionLabel = "sparkoperator.k8s.io/submission-id";
const nameOf = (object: JsonObject): string => textAt(object, "metadata", "name");

function labelsIn(args: string, role: string): Readonly<Record<string, string>> {
  const found = args.matchAll(new RegExp(`^spark\\.kubernetes\\.${role}\\.label\\.(.+?)=(.*)$`, "gm"));
  return { ...Object.fromEntries(found.map(([, key, value]) => [key, value])), "spark-role": role };
}

/** `home` is the operator's SPARK_HOME, with an empty `bin`. */
export async function playSpark(kubeconfig: string, namespace: string, home: string) {
  await writeFile(join(home, "bin", "spark-submit"), sparkSubmit, { mode: 0o755 });
  const connection = await connect({ kind: "kubeconfig", file: kubeconfig, context: null }, systemClock);
  const api = new Api(asClusterName("spark"), new ClusterHttp(connection, systemClock, "spark"), defaultTiming);
  const podsPath = `/api/v1/namespaces/${namespace}/pods`;
  const appsPath = `/apis/sparkoperator.k8s.io/v1beta2/namespaces/${namespace}/sparkapplications`;
  const errors: string[] = [];
  /** The arguments of each application's last spark-submit, one on a line. */
  const submissions = new Map<string, string>();
  /** What is there already, or gone, is no error. */
  const send = async (method: "POST" | "PATCH" | "DELETE", path: string, body: unknown) => {
    const contentType = method === "PATCH" ? "application/merge-patch+json" : "application/json";
    const answer = await api.send({ method, path, contentType, body: JSON.stringify(body), deadlineMs: 30_000 });
    if (isRefusal(answer) || answer.kind !== "answer" || (answer.status >= 300 && ![404, 409].includes(answer.status)))
      errors.push(`${method} ${path}: ${JSON.stringify(answer)}`);
  };
  const list = async (path: string) => {
    const body = await api.get(path);
    return isRefusal(body) ? [] : listAt(body, "items").filter(isJsonObject);
  };
  const setStatus = (pod: string, status: unknown) => send("PATCH", `${podsPath}/${pod}/status`, { status });
  const remove = (pod: string) => send("DELETE", `${podsPath}/${pod}`, {});

  async function create(pod: JsonObject): Promise<void> {
    const label = (key: string) => textAt(pod, "metadata", "labels", key);
    const labels = labelsIn(submissions.get(label(appLabel)) ?? "", label("spark-role"));
    await send("POST", podsPath, { ...pod, metadata: { ...mapAt(pod, "metadata"), labels } });
    await setStatus(nameOf(pod), pod.status);
  }

  function failExecutor(pod: string, terminated: Exit): Promise<void> {
    const container = { name: "spark-kubernetes-executor", image: "", imageID: "", ready: false, restartCount: 0 };
    return setStatus(pod, { phase: "Failed", containerStatuses: [{ ...container, state: { terminated } }] });
  }

  async function submit(file: string): Promise<void> {
    const args = await readFile(file, "utf8");
    const name = labelsIn(args, "driver")[appLabel] ?? "";
    submissions.set(name, args);
    const app = (await list(appsPath)).find((one) => nameOf(one) === name) ?? {};
    const [, podName = ""] = /^spark\.kubernetes\.driver\.pod\.name=(.+)$/m.exec(args) ?? [];
    const { pods = [] } = submitted({ app, pods: [], now: Date.now(), id: "" }, { driverInfo: { podName } });
    for (const pod of pods) await create(pod);
    await rm(file);
  }

  /** Executors fail one after another: each once the operator has seen the one before. */
  async function end(seen: Observed): Promise<void> {
    const { events = [], deletes = [], pods = [] } = ended(seen) ?? {};
    const exit = parseExit(events[0] ?? "");
    const next = listExecutors(seen.app).find(({ state }) => state !== "FAILED");
    if (exit !== null && next !== undefined) return failExecutor(next.pod, exit);
    for (const name of deletes) await remove(name);
    for (const pod of pods) await setStatus(nameOf(pod), pod.status);
  }

  async function advance(app: JsonObject): Promise<void> {
    const id = submissionId(app);
    const pods = (await list(podsPath)).filter((pod) => textAt(pod, "metadata", "labels", submissionLabel) === id);
    const phase = textAt(
      pods.find((pod) => nameOf(pod) === driverPodName(app)),
      "status",
      "phase",
    );
    const seen = { app, pods, now: Date.now(), id };
    // The driver comes last, so that a RUNNING application lists all its executors.
    if (phase === "Pending") for (const pod of started(seen).pods?.toReversed() ?? []) await create(pod);
    if (phase === "Running" && appState(app) === "RUNNING") await end(seen);
  }

  const stopping = new AbortController();
  const running = (async () => {
    while (!stopping.signal.aborted) {
      for await (const file of glob("*.args", { cwd: home })) await submit(join(home, file));
      for (const app of await list(appsPath)) if (["SUBMITTED", "RUNNING"].includes(appState(app))) await advance(app);
      await systemClock.wait(100, stopping.signal);
    }
    await connection.close();
  })();
  const stop = (): Promise<void> => {
    stopping.abort();
    return running;
  };
  return { errors, submissions, failExecutor, remove, stop };
}
