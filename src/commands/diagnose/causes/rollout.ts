// Finds rollouts that are late or paused, and DaemonSet pods on the wrong nodes.
import { at, numberAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { counted } from "../../../core/text/plural.ts";
import type { Cause } from "../cause.ts";
import { conditionIn } from "../conditions.ts";
import { nameOf } from "../named.ts";
import { releaseOf, revisionOf, rollbackSteps } from "../release.ts";
import type { World } from "../world.ts";

/** A rollout on hold or late says so in its condition Progressing; source: k8s.io/kubernetes pkg/controller/deployment. */
const progress = (workload: KubeObject) => conditionIn(workload, "Progressing");

const late: Cause = {
  slug: "rollout-late",
  layer: "rollout",
  means: "A release is not up within its progressDeadlineSeconds. Pods of the release before it go on.",
  shownBy: "The Deployment's condition Progressing.",
  fix: "Roll back, then look at the pods of the new release.",
  find: (world) =>
    world.all("Deployment").flatMap((workload) => {
      const progressing = progress(workload);
      if (progressing?.isFalse !== true || progressing.reason !== "ProgressDeadlineExceeded") return [];
      const newest = newestSet(world, workload);
      const release = newest === undefined ? null : releaseOf(world, newest, bornAt(newest));
      return [
        {
          object: nameOf(workload),
          since: progressing.since,
          harmed: [nameOf(workload)],
          says: `${release === null ? "The last release" : `Release ${release.revision}`} does not come up: its pods are not ready in time`,
          evidence: [{ says: progressing.message, weight: 70 }, ...(release?.evidence ?? [])],
          next: [
            ...rollbackSteps(release, workload),
            { kind: "run", label: "Events", verb: "events", on: nameOf(workload) },
          ],
        },
      ];
    }),
};

const bornAt = (set: KubeObject | undefined): number | null => {
  const ms = Date.parse(textAt(set, "metadata", "creationTimestamp"));
  return Number.isNaN(ms) ? null : ms;
};

const newestSet = (world: World, workload: KubeObject): KubeObject | undefined =>
  world
    .all("ReplicaSet")
    .filter((set) => world.controller(set) === workload)
    .toSorted((a, b) => revisionOf(b) - revisionOf(a))[0];

const paused: Cause = {
  slug: "rollout-paused",
  layer: "rollout",
  isRisk: true,
  means: "A rollout is paused, so the last change does not run yet, or only in some pods.",
  shownBy: "The Deployment's spec.paused, and fewer updated pods than pods.",
  fix: "Resume it, or roll back.",
  find: (world) =>
    world.all("Deployment").flatMap((workload) => {
      const [replicas, updated] = [
        numberAt(workload, 0, "status", "replicas"),
        numberAt(workload, 0, "status", "updatedReplicas"),
      ];
      if (at(workload, "spec", "paused") !== true || updated >= replicas) return [];
      return [
        {
          object: nameOf(workload),
          since: progress(workload)?.since ?? null,
          harmed: [nameOf(workload)],
          says: `The rollout of ${nameOf(workload).name} is paused: ${updated} of ${replicas} pods run the last change`,
          evidence: [{ says: "Its spec says paused.", weight: 60 }],
          next: [{ kind: "run", label: "Resume", verb: "resume", on: nameOf(workload) }],
        },
      ];
    }),
};

const misplaced: Cause = {
  slug: "daemonset-misplaced",
  layer: "rollout",
  isRisk: true,
  means: "Pods of a DaemonSet run on nodes that it is not for. It happens when labels or taints of nodes change.",
  shownBy: "The DaemonSet's status, in numberMisscheduled.",
  fix: "Compare its nodeSelector and tolerations with the nodes.",
  find: (world) =>
    world.all("DaemonSet").flatMap((workload) => {
      const count = numberAt(workload, 0, "status", "numberMisscheduled");
      if (count === 0) return [];
      return [
        {
          object: nameOf(workload),
          since: null,
          harmed: [nameOf(workload)],
          says: `${counted(count, "pod")} of ${nameOf(workload).name} on nodes that it is not for`,
          evidence: [{ says: `numberMisscheduled is ${count}.`, weight: 30 }],
          next: [],
        },
      ];
    }),
};

export const rolloutCauses: readonly Cause[] = [late, paused, misplaced];
