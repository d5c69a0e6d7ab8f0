// Simulates runs in the fake DataOS. They advance on each read, so that no test waits for a clock.
import { type JsonObject, listAt, numberAt, textAt } from "../../../../src/core/json/json.ts";
import { replicasPath } from "../../../../src/integrations/dataos/resource.ts";
import { failedLog } from "./seed.ts";

export interface Run {
  status: string;
  readonly number: number;
  readonly started: string;
  /** The reads left until it ends; Infinity for a stream. */
  looksLeft: number;
  readonly ends: string;
}

export interface StoredResource {
  resource: JsonObject;
  readonly uid: string;
  generation: number;
  status: string;
  run: Run | null;
  /** For a cluster: the number of running replicas. */
  replicas: number;
}

export const wantedReplicas = ({ resource }: Pick<StoredResource, "resource">): number =>
  numberAt(resource, 0, ...(replicasPath(resource) ?? []));

/** Advances one step towards the desired state. */
export function advanceResource(stored: StoredResource): void {
  if (stored.status === "pending") stored.status = "active";
  stored.replicas +=
    Math.sign(wantedReplicas(stored) - stored.replicas) *
    Math.min(4, Math.abs(wantedReplicas(stored) - stored.replicas));
  if (stored.run?.status !== "running") return;
  stored.run.looksLeft -= 1;
  if (stored.run.looksLeft <= 0) stored.run.status = stored.run.ends;
}

export function runtimeStatus({ resource, run, replicas }: StoredResource): string {
  return resource.type === "cluster" ? `running:${replicas}` : (run?.status ?? "");
}

export function nodesOf({ resource, run, replicas }: StoredResource): readonly JsonObject[] {
  const name = textAt(resource, "name");
  const node = (job: string, podName: string, phase: string) => ({
    name: podName,
    appSpecName: job,
    podName,
    phase,
    containers: ["main"],
    type: `pod-${resource.type}`,
  });
  if (resource.type === "cluster")
    return Array.from({ length: replicas }, (_, index) => node(name, `${name}-ss-${index}`, "running"));
  if (run === null) return [];
  const jobs = listAt(resource, "workflow", "dag").map((job) => textAt(job, "name"));
  return jobs.map((job, index) =>
    node(job, `${job}-${run.number}-driver`, index === jobs.length - 1 ? run.status : "succeeded"),
  );
}

export function logsOf(stored: StoredResource): readonly JsonObject[] {
  return nodesOf(stored).map(({ name = "", phase }) => ({
    nodeName: name,
    containerName: "main",
    logs: phase === "failed" ? failedLog : `INFO  Started\nINFO  The node is ${phase}`,
  }));
}

/** From which states each action is taken, and to which it leads. */
export const steps: ReadonlyMap<string, readonly [from: readonly string[], to: string]> = new Map([
  ["pause", [["running", "succeeded", "failed", "stopped"], "paused"]],
  ["resume", [["paused"], "running"]],
  ["stop", [["running", "paused"], "stopped"]],
]);
