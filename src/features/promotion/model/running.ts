// Reads which images a workload's pods run, and since when all of them are healthy.

import { at, type Json, listAt, mapAt, numberAt, textAt } from "../../../core/json/json.ts";
import { containerStatuses } from "../../../core/kube/containers.ts";
import { fullName, type KubeObject } from "../../../core/kube/kube.ts";
import type { Clusters } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { rolloutState } from "../../../kubernetes/argo-rollout.ts";
import { imagesOfPodSpec, imagesOfWorkload } from "../../../kubernetes/find-images.ts";
import { fullRepository, parseImage, shortImage } from "../../../kubernetes/images.ts";
import { runningPods } from "../../../kubernetes/live/crashing-pods.ts";
import { type Live, requireCluster } from "../../../kubernetes/live/live.ts";
import { isRollout } from "../../../kubernetes/live/rollouts.ts";
import type { WorkloadWithRollouts } from "../../../kubernetes/live/with-rollouts.ts";
import { rolloutStatus } from "../../../kubernetes/rollout-status.ts";

export interface RunningImages {
  /** The object with the pod template. */
  readonly holder: Live;
  /** Container → image, with the digest that the pods report. */
  readonly images: ReadonlyMap<string, string>;
  /** When its last pod became ready, in ms. null if a pod does not report that. */
  readonly healthySince: number | null;
}

/** Refuses with `not-promotable` unless the rollout is over, and every pod is ready and runs the same images. */
export async function readRunningImages(
  clusters: Clusters,
  live: WorkloadWithRollouts,
): Promise<RunningImages | Refusal> {
  const { referred: holder = live, rollouts } = live;
  if (isRefusal(holder)) return holder;
  const runner = rollouts[0] ?? live;
  const cluster = requireCluster(clusters, live.ref.cluster);
  const pods = isRefusal(cluster) ? cluster : await runningPods(cluster, withSelector(runner, holder));
  return isRefusal(pods) ? pods : runningImages({ holder, runner, pods });
}

/** A Rollout with a `workloadRef` may leave out its selector. */
function withSelector(runner: Live, holder: Live): Live {
  return at(runner.object, "spec", "selector") === undefined ? holder : runner;
}

interface ObservedWorkload {
  readonly holder: Live;
  /** The object whose controller runs the pods. */
  readonly runner: Live;
  readonly pods: readonly KubeObject[];
}

export function runningImages({ holder, runner, pods: selected }: ObservedWorkload): RunningImages | Refusal {
  const name = fullName(runner.ref);
  const notPromotable = (message: string) =>
    refuse("not-promotable", `${name} ${message}.`, `Its state: \`/ops status ${name}\``);
  // A selector may also match the pods of a Job, or one that somebody started by hand.
  const pods = selected.filter((pod) => isRunBy(runner, pod));
  if (!isRolledOut(runner)) return notPromotable("is in the middle of a rollout, or not all of its pods are available");
  if (pods.length === 0) return notPromotable("runs no pods");
  if (pods.some((pod) => textAt(readyCondition(pod), "status") !== "True"))
    return notPromotable("has a pod that is not ready");
  const images = new Map<string, string>();
  for (const [container, image] of imagesOfWorkload(holder.object)) {
    if (!pods.every((pod) => runsDeclaredImage(pod, container, image)))
      return notPromotable(`has a pod that does not run ${shortImage(image)} yet`);
    const [digest = "", ...others] = new Set(pods.map((pod) => podImageDigest(pod, container, image)).filter(Boolean));
    const isPinned = parseImage(image).digest !== "";
    if (others.length > 0 && !isPinned) return notPromotable(`has pods with different digests of ${shortImage(image)}`);
    images.set(container, isPinned || digest === "" ? image : `${image}@${digest}`);
  }
  const since = Math.max(...pods.flatMap(readyTimes));
  return { holder, images, healthySince: Number.isNaN(since) ? null : since };
}

function isRunBy({ ref }: Live, pod: KubeObject): boolean {
  return listAt(pod, "metadata", "ownerReferences").some(
    (owner) =>
      textAt(owner, "uid") === ref.uid ||
      (textAt(owner, "kind") === "ReplicaSet" && textAt(owner, "name").replace(/-[^-]+$/, "") === ref.name),
  );
}

function isRolledOut({ ref, object }: Live): boolean {
  if (isRollout(ref)) {
    const { isSeen, isStable, phase } = rolloutState(object);
    return isSeen && isStable && phase === "Healthy";
  }
  // With the strategy OnDelete there is no rollout, so the pods' images decide.
  const { kind, done, total } = rolloutStatus(object);
  const ready = numberAt(object, done, "status", "readyReplicas");
  return kind === "done" || (kind === "unsupported" && ready >= total);
}

/** An admission webhook may have changed the pod's registry, or added a digest. */
function runsDeclaredImage(pod: KubeObject, container: string, image: string): boolean {
  const [declared, actual] = [image, imagesOfPodSpec(pod.spec).get(container) ?? ""].map((ref) =>
    parseImage(shortImage(ref)),
  );
  if (declared === undefined || declared.repository !== actual?.repository) return false;
  return declared.digest === ""
    ? (declared.tag || "latest") === (actual.tag || "latest")
    : declared.digest === actual.digest;
}

/**
 * Returns "" if no registry could serve the image. An image that was loaded onto the node has a bare id, or another
 * repository.
 */
function podImageDigest(pod: KubeObject, container: string, image: string): string {
  const status = containerStatuses(pod, "app-first").find((entry) => textAt(entry, "name") === container);
  const id = textAt(status, "imageID").replace(/^docker-pullable:\/\//, "");
  const pulledFrom = [image, imagesOfPodSpec(pod.spec).get(container) ?? image].map(fullRepository);
  return /@sha256:[0-9a-f]{64}$/.test(id) && pulledFrom.includes(fullRepository(id)) ? parseImage(id).digest : "";
}

const readyCondition = ({ status }: KubeObject): Json | undefined =>
  listAt(status, "conditions").find((entry) => textAt(entry, "type") === "Ready");

/** A container can restart between two reports of its pod's readiness. */
function readyTimes(pod: KubeObject): readonly number[] {
  const starts = containerStatuses(pod, "app-first").map((entry) =>
    textAt(mapAt(entry, "state", "running"), "startedAt"),
  );
  return [textAt(readyCondition(pod), "lastTransitionTime"), ...starts.filter(Boolean)].map((time) => Date.parse(time));
}
