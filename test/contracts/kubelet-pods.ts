// What the kubelet's contract needs of a cluster, and how its cases start and follow pods.
import assert from "node:assert/strict";
import { asObjects, at, type JsonObject } from "../../demo/cluster/json.ts";

/**
 * `serves` listens on 8080 and `hangs` does not; both exit with 0 on SIGTERM, as `fills-disk` does.
 * `crashes` prints a panic and exits with 1. `finishes` prints "done" and exits with 0.
 */
export type ProgramName = "serves" | "hangs" | "crashes" | "finishes" | "fills-memory" | "fills-disk" | "missing";

export interface KubeletTarget {
  imageOf(program: ProgramName): string;
  fetch(
    path: string,
    init?: { method?: string; body?: string; headers?: Record<string, string> },
  ): Promise<Pick<Response, "status" | "text">>;
  /** Lets time pass until `ask` gives something other than undefined. */
  until<T>(what: string, ask: () => Promise<T | undefined>): Promise<T>;
  /** Makes the container `app` print a line so many times. */
  print(pod: string, line: string, times: number): Promise<void>;
}

const groups = {
  Pod: "api/v1",
  ConfigMap: "api/v1",
  Event: "api/v1",
  Job: "apis/batch/v1",
  Deployment: "apis/apps/v1",
};
type Kind = keyof typeof groups;
const pathOf = (kind: Kind): string => `/${groups[kind]}/namespaces/default/${kind.toLowerCase()}s`;

export const conditionOf = (object: JsonObject, type: string): JsonObject =>
  asObjects(at(object, "status", "conditions")).find((one) => one.type === type) ?? {};

export const statusOf = (pod: JsonObject, container = "app"): JsonObject =>
  ["initContainerStatuses", "containerStatuses"]
    .flatMap((list) => asObjects(at(pod, "status", list)))
    .find(({ name }) => name === container) ?? {};

/** Such as `running`, `ErrImagePull` or `OOMKilled 137`. */
export function stateOf(pod: JsonObject, container = "app", which = "state"): string {
  const state = statusOf(pod, container)[which];
  const end = at(state, "terminated");
  if (end !== undefined) return `${at(end, "reason")} ${at(end, "exitCode")}`;
  return at(state, "running") === undefined ? String(at(state, "waiting", "reason")) : "running";
}

export const nameOf = (object: JsonObject): string => String(at(object, "metadata", "name"));

/** The objects of one case, which all have its name. Its pods have that as a label. */
export function podSteps(target: KubeletTarget, name: string) {
  const get = async (path: string, headers = {}): Promise<JsonObject> =>
    JSON.parse(await (await target.fetch(path, { headers })).text());
  const metadata = { labels: { case: name } };
  const pods = async () => asObjects((await get(`${pathOf("Pod")}?labelSelector=case%3D${name}`)).items);
  async function create(kind: Kind, fields: JsonObject): Promise<void> {
    const apiVersion = groups[kind].replace(/^apis?\//, "");
    const body = JSON.stringify({ apiVersion, kind, metadata: { name, ...metadata }, ...fields });
    const answer = await target.fetch(pathOf(kind), {
      method: "POST",
      body,
      headers: { "content-type": "application/json" },
    });
    assert.equal(answer.status, 201, await answer.text());
  }
  async function log(pod: JsonObject, query = ""): Promise<string> {
    const answer = await target.fetch(`${pathOf("Pod")}/${nameOf(pod)}/log?container=app&${query}`);
    const text = await answer.text();
    return `${answer.status} ${answer.status === 200 ? text : JSON.parse(text).message}`;
  }
  const holds = (ask: () => Promise<boolean>) => target.until(String(ask), async () => (await ask()) || undefined);
  return {
    name,
    create,
    pods,
    holds,
    /** The HTTP status, then the log or the error's message. */
    log,
    print: (line: string, times = 1) => target.print(name, line, times),
    container: (program: ProgramName, more: JsonObject = {}) => ({
      name: "app",
      image: target.imageOf(program),
      ...more,
    }),
    runPod: (spec: JsonObject) => create("Pod", { spec }),
    runJob: (job: JsonObject, spec: JsonObject) =>
      create("Job", { spec: { ...job, template: { metadata, spec: { restartPolicy: "Never", ...spec } } } }),
    deploy: (replicas: number, spec: JsonObject) =>
      create("Deployment", {
        spec: { replicas, selector: { matchLabels: metadata.labels }, template: { metadata, spec } },
      }),
    read: (kind: Kind) => get(`${pathOf(kind)}/${name}`),
    async remove(kind: Kind): Promise<void> {
      const answer = await target.fetch(`${pathOf(kind)}/${name}`, { method: "DELETE" });
      assert.equal(answer.status, 200, await answer.text());
    },
    podWhere: (matches: (pod: JsonObject) => boolean) =>
      target.until(String(matches), async () => (await pods()).find(matches)),
    /** Waits for a pod that matches, and whose log does meanwhile. A real kubelet's status lags behind its logs. */
    logWhile: (matches: (pod: JsonObject) => boolean, expected: RegExp, query = "") =>
      target.until(`${expected} while ${matches}`, async () => {
        const pod = (await pods()).find(matches);
        return pod !== undefined && expected.test(await log(pod, query)) ? pod : undefined;
      }),
    /** Waits for an event, written as `TYPE REASON: MESSAGE`. */
    event: (expected: RegExp, about = name) =>
      target.until(String(expected), async () => {
        const { items } = await get(`${pathOf("Event")}?fieldSelector=involvedObject.name%3D${about}`);
        return asObjects(items).find(({ type, reason, message }) => expected.test(`${type} ${reason}: ${message}`));
      }),
    /** READY and STATUS, as `kubectl get pods` shows them. */
    async row(pod: JsonObject): Promise<string> {
      const table = await get(`${pathOf("Pod")}/${nameOf(pod)}`, {
        accept: "application/json;as=Table;v=v1;g=meta.k8s.io",
      });
      return [1, 2].map((column) => at(table, "rows", 0, "cells", column)).join(" ");
    },
  };
}

export type PodSteps = ReturnType<typeof podSteps>;
