// Finds the pods that show whether a workload, service, ingress, node, ConfigMap, Secret or claim is healthy.
import { at, isJsonObject, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { selectorText } from "../../../kubernetes/selector.ts";
import { keyOf, type Named, nameOf } from "../named.ts";
import { type NeededKind, needsOf } from "../needs.ts";
import { backendsOf } from "../world.ts";
import type { Gathering } from "./gathering.ts";

/** Also gathers the ReplicaSets in between. For a pod, returns the pod itself. */
export async function podsOf(gathering: Gathering, live: KubeObject): Promise<readonly KubeObject[]> {
  const [kind, name] = [textAt(live, "kind"), textAt(live, "metadata", "name")];
  if (kind === "Pod") return [live];
  if (kind === "CronJob") return podsOfCron(gathering, live);
  if (kind === "Node") return gathering.list({ kind: "Pod", namespace: null, fieldSelector: `spec.nodeName=${name}` });
  if (kind === "Ingress") return podsBehind(gathering, live);
  if (needed.includes(kind)) return podsThatNeed(gathering, nameOf(live));
  const selector = at(live, "spec", "selector");
  const labels = kind === "Service" && isJsonObject(selector) ? { matchLabels: selector } : selector;
  // A Rollout may take its selector from the workload that it refers to.
  const labelSelector = selectorText(labels) || (kind === "Rollout" ? textAt(live, "status", "selector") : "");
  if (labelSelector === "") return [];
  const query = { namespace: textAt(live, "metadata", "namespace"), labelSelector };
  const [pods] = await Promise.all([
    gathering.list({ kind: "Pod", ...query }),
    kind === "Deployment" || kind === "Rollout" ? gathering.list({ kind: "ReplicaSet", ...query }) : [],
  ]);
  return pods;
}

/** An ingress may name hundreds of services. */
const maxServices = 10;

async function podsBehind(gathering: Gathering, ingress: KubeObject): Promise<readonly KubeObject[]> {
  const { namespace } = nameOf(ingress);
  const names = backendsOf(ingress).slice(0, maxServices);
  const services = await Promise.all(names.map((name) => gathering.read({ kind: "Service", namespace, name })));
  const pods = await Promise.all(services.map((service) => (service === null ? [] : podsOf(gathering, service))));
  return pods.flat();
}

const needed: readonly string[] = ["ConfigMap", "Secret", "PersistentVolumeClaim"] satisfies readonly NeededKind[];

/** Only the pods that use such an object show whether it is healthy. */
async function podsThatNeed(gathering: Gathering, named: Named): Promise<readonly KubeObject[]> {
  const pods = await gathering.list({ kind: "Pod", namespace: named.namespace });
  return pods.filter((pod) => needsOf(pod).some((one) => keyOf(one) === keyOf(named)));
}

/** A CronJob has no selector: of its Jobs the newest count. */
async function podsOfCron(gathering: Gathering, cron: KubeObject): Promise<readonly KubeObject[]> {
  const uid = textAt(cron, "metadata", "uid");
  const jobs = await gathering.list({ kind: "Job", namespace: textAt(cron, "metadata", "namespace") });
  const newest = jobs
    .filter((job) => textAt(job, "metadata", "ownerReferences", 0, "uid") === uid)
    .toSorted((a, b) =>
      textAt(a, "metadata", "creationTimestamp") < textAt(b, "metadata", "creationTimestamp") ? 1 : -1,
    );
  return (await Promise.all(newest.slice(0, 3).map((job) => podsOf(gathering, job)))).flat();
}
