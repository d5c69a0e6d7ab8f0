// Runs the stand-in for the Spark Operator against a real API server, in one namespace.
import { randomUUID } from "node:crypto";
import { type Specs, stepOf } from "../../demo/spark/operator.ts";
import { scheduleStep } from "../../demo/spark/schedule.ts";
import { asClusterName } from "../../src/core/ids.ts";
import { isJsonObject, type JsonObject, listAt, mapAt, textAt } from "../../src/core/json/json.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { Api, defaultTiming } from "../../src/integrations/kubernetes/api.ts";
import { connect } from "../../src/integrations/kubernetes/connect.ts";
import { ClusterHttp } from "../../src/integrations/kubernetes/request.ts";
import { appLabel } from "../../src/kubernetes/spark/application.ts";

const nameOf = (object: JsonObject): string => textAt(object, "metadata", "name");

export async function startSparkOperator(kubeconfig: string, namespace: string) {
  const connection = await connect({ kind: "kubeconfig", file: kubeconfig, context: null }, systemClock);
  const api = new Api(asClusterName("stand-in"), new ClusterHttp(connection, systemClock, "stand-in"), defaultTiming);
  const [core, spark] = ["/api/v1", "/apis/sparkoperator.k8s.io/v1beta2"].map(
    (root) => `${root}/namespaces/${namespace}`,
  );
  const errors: string[] = [];
  const specs: Specs = new Map();
  /** What is there already, or gone, is no error. */
  const send = async (method: "POST" | "PATCH" | "DELETE", path: string, body: unknown, type = "json") => {
    const ask = { method, path, contentType: `application/${type}`, body: JSON.stringify(body), deadlineMs: 30_000 };
    const answer = await api.send({ ...ask, query: method === "DELETE" ? {} : { fieldValidation: "Strict" } });
    if (isRefusal(answer) || answer.kind !== "answer" || (answer.status >= 300 && ![404, 409].includes(answer.status)))
      errors.push(`${method} ${path}: ${JSON.stringify(answer)}`);
  };
  const list = async (path: string) => {
    const body = await api.get(path);
    return isRefusal(body) ? [] : listAt(body, "items").filter(isJsonObject);
  };
  const setStatus = (path: string, value: JsonObject) =>
    send("PATCH", `${path}/status`, [{ op: "add", path: "/status", value }], "json-patch+json");

  async function reconcile(app: JsonObject): Promise<void> {
    const pods = (await list(`${core}/pods`)).filter(
      (pod) => textAt(pod, "metadata", "labels", appLabel) === nameOf(app),
    );
    const step = stepOf({ app, pods, now: Date.now(), id: randomUUID() }, specs);
    if (step === null || textAt(app, "metadata", "deletionTimestamp") !== "") return;
    for (const pod of step.pods ?? []) {
      await send("POST", `${core}/pods`, pod);
      await send("PATCH", `${core}/pods/${nameOf(pod)}/status`, { status: pod.status }, "merge-patch+json");
    }
    for (const name of step.deletes ?? []) await send("DELETE", `${core}/pods/${name}`, {});
    const involvedObject = { kind: "SparkApplication", namespace, name: nameOf(app), uid: mapAt(app, "metadata").uid };
    for (const message of step.events ?? [])
      await send("POST", `${core}/events`, {
        metadata: { generateName: "spark-" },
        involvedObject,
        type: "Warning",
        reason: "SparkExecutorFailed",
        message,
      });
    await setStatus(`${spark}/sparkapplications/${nameOf(app)}`, step.status);
  }

  const stopping = new AbortController();
  const running = (async () => {
    while (!stopping.signal.aborted) {
      for (const app of await list(`${spark}/sparkapplications`)) await reconcile(app);
      for (const schedule of await list(`${spark}/scheduledsparkapplications`)) {
        const step = scheduleStep(schedule, Date.now());
        if (step?.run !== undefined) await send("POST", `${spark}/sparkapplications`, step.run);
        if (step !== null) await setStatus(`${spark}/scheduledsparkapplications/${nameOf(schedule)}`, step.status);
      }
      await systemClock.wait(100, stopping.signal);
    }
    await connection.close();
  })();
  const stop = (): Promise<void> => {
    stopping.abort();
    return running;
  };
  return { errors, stop };
}
