// Collects the facts for a diagnosis from the cluster, with the requester's own rights.

import { listAt, textAt } from "../../../core/json/json.ts";
import { fullName, type KubeObject, type ObjectRef } from "../../../core/kube/kube.ts";
import { isBuiltInGroup } from "../../../core/policy/built-in-groups.ts";
import type { Clock } from "../../../core/ports/clock.ts";
import type { Cluster, Overview, OverviewScope, UnhealthyPod } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { Target } from "../../../core/verbs/params.ts";
import { rolloutState } from "../../../kubernetes/argo-rollout.ts";
import { workloadState } from "../../../kubernetes/health.ts";
import { gone, type Live } from "../../../kubernetes/live/live.ts";
import { hasOwnPods, isDeployment, listReferringRollouts, refersTo } from "../../../kubernetes/live/workload-ref.ts";
import { isTrue } from "../conditions.ts";
import { isArgoRollout, isUnready } from "../custom.ts";
import type { Facts } from "../facts.ts";
import { gatherFurtherFacts } from "./further-facts.ts";
import { type FactKind, Gathering, isFactKind } from "./gathering.ts";
import { gatherDegradedRollouts, gatherWarnedResources } from "./of-custom.ts";
import { gatherPodFacts } from "./of-pods.ts";
import { podsOf } from "./pods-of.ts";

/** A person is waiting. The answer names every read that did not finish in time. */
const objectMs = 3_000;
const scopeMs = 5_000;

/** In a namespace or cluster, only this many unhealthy workloads and pods are inspected, the worst first. */
const maxWorkloads = 12;
const maxPods = 10;

/** The facts without signals from external systems and without recent changes. */
export type ClusterFacts = Omit<Facts, "signals" | "changes">;

export function collect(cluster: Cluster, clock: Clock, target: Target): Promise<ClusterFacts | Refusal> {
  switch (target.kind) {
    case "object":
      return ofObject(cluster, clock, target.object);
    case "namespace":
      return ofScope(cluster, clock, { kind: "namespace", namespace: target.namespace });
    case "cluster":
    case "everything":
      return ofScope(cluster, clock, { kind: "cluster" });
  }
}

async function ofObject(cluster: Cluster, clock: Clock, named: ObjectRef): Promise<ClusterFacts | Refusal> {
  const now = clock.now();
  if (!isFactKind(named.kind.kind) && isBuiltInGroup(named.kind.group)) return notChecked(named);
  const gathering = new Gathering(cluster, clock, objectMs);
  const found = await gathering.first(subjectOf(cluster, gathering, named), () => noAnswer(named));
  if (isRefusal(found)) return found;
  const { ref: object, object: live } = found;
  gathering.add([live]);
  const pods = await podsOf(gathering, live);
  const namespace = object.namespace ?? textAt(pods[0], "metadata", "namespace");
  await Promise.all([
    gatherPodFacts(gathering, pods, now),
    gatherOwners(gathering, pods),
    namespace === "" ? [] : gatherNamespace(gathering, namespace),
    object.namespace === null ? eventsOf(gathering, object) : gathering.neighbours(object.namespace),
  ]);
  const target = { kind: object.kind.kind, namespace: object.namespace ?? "", name: object.name };
  await gatherFurtherFacts(gathering, target, now);
  return gathering.facts({ at: now, target });
}

/** For a Deployment: the Rollout that runs its pods, the worst of several, unless the Deployment's own pods are in trouble. */
async function subjectOf(cluster: Cluster, gathering: Gathering, ref: ObjectRef): Promise<Live | Refusal> {
  const [object, all] = await Promise.all([
    judgeable(cluster, ref),
    isDeployment(ref) ? listReferringRollouts(cluster, ref.namespace, cluster.shared) : [],
  ]);
  if (isRefusal(object)) return object;
  // Asked again so that the answer names what was not read.
  if (isRefusal(all) && !hasOwnPods(object)) await gathering.list({ kind: "Rollout", namespace: ref.namespace });
  const rollouts = isRefusal(all) ? [] : all.filter((one) => refersTo(one, ref));
  const worst = rollouts.find((one) => rolloutState(one.object).phase !== "Healthy") ?? rollouts[0];
  return worst !== undefined && ["healthy", "scaled-to-zero"].includes(workloadState(object).health)
    ? worst
    : { ref, object };
}

async function judgeable(cluster: Cluster, object: ObjectRef): Promise<KubeObject | Refusal> {
  const live = await cluster.shared.read(object);
  if (live === null || isRefusal(live)) return live ?? gone(object);
  const isKnown = object.kind.kind === "Rollout" ? isArgoRollout(live) : isFactKind(object.kind.kind);
  if (isKnown || isTrue(live, "Ready") || isUnready(live)) return live;
  return refuse(
    "wrong-kind",
    `diagnose can't judge ${fullName(object)}. Its condition Ready is missing or unknown, or it is stopped on purpose.`,
    `See its state: \`/ops describe ${fullName(object)}\``,
  );
}

const noAnswer = (object: ObjectRef): Refusal =>
  refuse(
    "cluster-unreachable",
    `${object.cluster} did not answer about ${fullName(object)} within ${objectMs / 1_000} seconds.`,
    `Try again: \`/ops diagnose ${fullName(object)}\``,
  );

/** No causes are known for other kinds, so “looks well” would be a guess. */
const notChecked = (object: ObjectRef): Refusal =>
  refuse(
    "wrong-kind",
    `diagnose does not check ${object.kind.kind} objects such as ${fullName(object)}.`,
    `See its state: \`/ops describe ${fullName(object)}\``,
  );

/** The watch caches do not track problems of these kinds. */
const owning = ["Job", "CronJob", "PersistentVolumeClaim"] as const satisfies readonly FactKind[];

/** Starts from what is unhealthy in the watch caches, so the cost grows with the problems, not with the cluster. */
async function ofScope(cluster: Cluster, clock: Clock, scope: OverviewScope): Promise<ClusterFacts | Refusal> {
  const now = clock.now();
  const gathering = new Gathering(cluster, clock, scopeMs);
  const seen = await gathering.first(overview(cluster, clock, scope), () => notYet(cluster));
  if (isRefusal(seen)) return seen;
  const unwell = seen.workloads.filter(({ health }) => !["healthy", "scaled-to-zero", "paused"].includes(health));
  const workloads = unwell.slice(0, maxWorkloads).map(({ object }) => object);
  const alone = seen.troubled.filter((pod) => !workloads.some((one) => isOf(pod, one))).slice(0, maxPods);
  const namespaces = new Set([
    ...workloads.map(({ namespace }) => namespace ?? ""),
    ...alone.map((pod) => pod.namespace),
  ]);
  if (scope.kind === "namespace") namespaces.add(scope.namespace);
  await Promise.all([
    ...workloads.map((one) => workload(gathering, one, now)),
    ...alone.map((pod) => gatherPod(gathering, pod, now)),
    gatherDegradedRollouts(gathering, scope.kind === "namespace" ? scope.namespace : null, now),
    ...[...namespaces].map((one) => gatherNamespace(gathering, one)),
    ...(scope.kind === "cluster" ? [gathering.list({ kind: "Node", namespace: null })] : []),
    ...(scope.kind === "namespace" ? owning.map((kind) => gathering.list({ kind, namespace: scope.namespace })) : []),
  ]);
  const target = scope.kind === "namespace" ? { kind: "Namespace", namespace: "", name: scope.namespace } : null;
  await Promise.all([gatherFurtherFacts(gathering, target, now), gatherWarnedResources(gathering)]);
  return gathering.facts({ at: now, target });
}

const isOf = (pod: UnhealthyPod, { kind, namespace, name }: ObjectRef): boolean =>
  pod.namespace === namespace && pod.workload === `${kind.kind}/${name}`;

/** The caches are warm some seconds after a start. */
async function overview(cluster: Cluster, clock: Clock, scope: OverviewScope): Promise<Overview | Refusal> {
  for (const until = clock.now() + scopeMs; ; await clock.wait(100)) {
    const seen = await cluster.lookOver(scope);
    if (seen !== null) return seen;
    if (clock.now() >= until) return notYet(cluster);
  }
}

const notYet = ({ info }: Cluster): Refusal =>
  refuse(
    "cluster-unreachable",
    `${info.name} has not answered yet.`,
    "Try again in a few seconds, or name a workload.",
  );

async function workload(gathering: Gathering, { kind, namespace, name }: ObjectRef, now: number): Promise<void> {
  if (!isFactKind(kind.kind)) return;
  const live = await gathering.read({ kind: kind.kind, namespace: namespace ?? "", name });
  if (live === null) return;
  const pods = await podsOf(gathering, live);
  await gatherPodFacts(gathering, pods, now);
}

async function gatherPod(
  gathering: Gathering,
  { namespace, name }: { readonly namespace: string; readonly name: string },
  now: number,
): Promise<void> {
  const pod = await gathering.read({ kind: "Pod", namespace, name });
  if (pod !== null) await Promise.all([gatherPodFacts(gathering, [pod], now), gatherOwners(gathering, [pod])]);
}

const around = [
  "Service",
  "EndpointSlice",
  "Ingress",
  "HorizontalPodAutoscaler",
  "PodDisruptionBudget",
  "ResourceQuota",
  "NetworkPolicy",
] as const satisfies readonly FactKind[];

async function gatherNamespace(gathering: Gathering, namespace: string): Promise<void> {
  await Promise.all([
    ...around.map((kind) => gathering.list({ kind, namespace })),
    gathering.list({ kind: "Event", namespace, fieldSelector: "type=Warning" }),
    // A restart by the kubelet is a normal event, and says why.
    gathering.list({ kind: "Event", namespace, fieldSelector: "reason=Killing" }),
  ]);
}

async function eventsOf(gathering: Gathering, { kind, name }: ObjectRef): Promise<void> {
  const fieldSelector = `involvedObject.kind=${kind.kind},involvedObject.name=${name}`;
  await gathering.list({ kind: "Event", namespace: null, fieldSelector });
}

/** Reads the owners of the objects, up to the workload. */
async function gatherOwners(gathering: Gathering, objects: readonly KubeObject[]): Promise<void> {
  const owners = objects.flatMap((object) =>
    listAt(object, "metadata", "ownerReferences").map((one) => ({
      kind: textAt(one, "kind"),
      name: textAt(one, "name"),
      namespace: textAt(object, "metadata", "namespace"),
    })),
  );
  const unknown = new Map(owners.filter((one) => !gathering.has(one)).map((one) => [`${one.kind} ${one.name}`, one]));
  const read = await Promise.all(
    [...unknown.values()]
      .slice(0, maxWorkloads)
      .map(({ kind, ...place }) => (isFactKind(kind) ? gathering.read({ kind, ...place }) : null)),
  );
  const found = read.filter((one) => one !== null);
  if (found.length > 0) await gatherOwners(gathering, found);
}
