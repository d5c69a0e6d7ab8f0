// Reads what the kubelet made of an application. Each answer rests on something that happened, and none on a pause.
import { randomUUID } from "node:crypto";
import { at, type JsonObject, listAt, mapAt, numberAt, textAt } from "../../../src/core/json/json.ts";
import { until } from "../../cluster/until.ts";
import type { Api } from "../judge/api.ts";
import { collectionOf, conditionOf, uidOf } from "../judge/objects.ts";

export interface Place {
  readonly api: Api;
  readonly namespace: string;
}

const limits = { withinMs: 120_000, everyMs: 1000 };

export const pathOf = ({ namespace }: Place, kind: string): string => `${collectionOf(kind, namespace)}/app`;

export async function merge(place: Place, kind: string, patch: JsonObject): Promise<void> {
  await place.api.send("PATCH", pathOf(place, kind), patch, "application/merge-patch+json");
}

async function list({ api }: Place, path: string): Promise<readonly JsonObject[]> {
  return listAt(await api.send("GET", path), "items").map((item) => mapAt(item));
}

const listPods = (place: Place): Promise<readonly JsonObject[]> => list(place, collectionOf("Pod", place.namespace));

const isReady = (pod: JsonObject): boolean => conditionOf(pod, "Ready") === "True";

/** Waits until only the wanted pods are left and ready, or the kubelet says why one does not get ready. */
export function waitForPods(place: Place): Promise<"ready" | "stuck"> {
  return until({ what: `the pods in ${place.namespace}`, ...limits }, async () => {
    const deployment = await place.api.send("GET", pathOf(place, "Deployment"));
    if (at(deployment, "status", "observedGeneration") !== at(deployment, "metadata", "generation")) return undefined;

    const pods = await listPods(place);
    const counts = [pods.length, pods.filter(isReady).length, at(deployment, "status", "updatedReplicas")];
    if (counts.every((count) => count === at(deployment, "spec", "replicas"))) return "ready";

    const unready = pods.filter((pod) => !isReady(pod)).map(uidOf);
    const events = await list(place, `/api/v1/namespaces/${place.namespace}/events?fieldSelector=type=Warning`);
    const obstacles = events.filter((event) => unready.includes(textAt(event, "involvedObject", "uid")));
    return obstacles.some(isLasting) ? "stuck" : undefined;
  });
}

/** A busy kubelet also fails to mount what exists, and a first probe may come before the server listens. */
function isLasting(event: JsonObject): boolean {
  const causes = [/^MountVolume.* "files".*(?:not found|non-existent)/, /^Readiness probe.*(?:refused|errored)/];
  return causes.some((cause) => cause.test(textAt(event, "message"))) && numberAt(event, 1, "count") >= 5;
}

/** Services don't route on the node, so this asks each ready endpoint, as kube-proxy would. */
export async function isAnswering(place: Place): Promise<boolean> {
  const urls = (await waitForSlices(place)).flatMap((slice) =>
    listAt(slice, "endpoints")
      .filter((endpoint) => at(endpoint, "conditions", "ready") === true)
      .flatMap((endpoint) =>
        listAt(slice, "ports").map((port) => `http://${at(endpoint, "addresses", 0)}:${at(port, "port")}/`),
      ),
  );

  const answers = await Promise.all(urls.map(ask));
  return answers.length > 0 && answers.every((answer) => answer === place.namespace);
}

/** The controller copies a Service's labels to its slices, so a new label shows that it has caught up. */
async function waitForSlices(place: Place): Promise<readonly JsonObject[]> {
  const mark = randomUUID();
  await merge(place, "Service", { metadata: { labels: { mark } } });

  return until({ what: `the EndpointSlices in ${place.namespace}`, ...limits }, async () => {
    const slices = await list(place, collectionOf("EndpointSlice", place.namespace));
    const readiness = new Map((await listPods(place)).map((pod) => [uidOf(pod), isReady(pod)]));
    const isCurrent = (slice: JsonObject): boolean =>
      at(slice, "metadata", "labels", "mark") === mark &&
      listAt(slice, "endpoints").every(
        (endpoint) => readiness.get(textAt(endpoint, "targetRef", "uid")) === at(endpoint, "conditions", "ready"),
      );
    return slices.length > 0 && slices.every(isCurrent) ? slices : undefined;
  });
}

/** null if nothing listens there. Any other fault is one of the test bed. */
async function ask(url: string): Promise<string | null> {
  try {
    return await (await fetch(url)).text();
  } catch (error) {
    if (error.cause?.code === "ECONNREFUSED") return null;
    throw error;
  }
}
