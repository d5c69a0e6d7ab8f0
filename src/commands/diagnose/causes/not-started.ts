// Finds pods that never become ready, without an error that another cause reports.
import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import { formatMinutesToDays } from "../../../core/time/format-age.ts";
import { changedAt, isTrue } from "../../../kubernetes/health/conditions.ts";
import { containerWith, eventsOfContainer, findTrouble } from "../../../kubernetes/health/container-trouble.ts";
import { containersOf, containerText, isActivePod } from "../../../kubernetes/health/containers.ts";
import {
  isStarting,
  podStartTime,
  pullUnderWay,
  slowStartMs,
  startingMs,
} from "../../../kubernetes/health/starting.ts";
import { isAwaitedByPod } from "../awaited-jobs.ts";
import { redactAndShorten } from "../brief.ts";
import type { Cause } from "../cause.ts";
import { lastLogLine, logPreface } from "../log-reason.ts";
import { nameOf } from "../object-names.ts";
import { formatPodCount, groupPodsBySymptom, lacksReadyPods, workloadFindingFields } from "../pod-groups.ts";
import { findBlamedRelease, rollbackSteps } from "../release.ts";
import { oneNodeEvidence } from "../restarts.ts";
import type { Snapshot } from "../snapshot.ts";
import { logStep } from "./crashes.ts";
import { hasVolumeOrSandboxEvent } from "./not-created.ts";

/** Migrations and downloads often take some minutes. */
const initGraceMs = 5 * minuteMs;

const initHangs: Cause = {
  slug: "init-container-hangs",
  layer: "container",
  means: "An init container does not end, so the pod's other containers never start. Often it waits for something.",
  shownBy:
    "An init container that has run for five minutes, or two if the workload lacks pods, and the last line of its log.",
  fix: "Read its log, and see whether what it waits for is there.",
  find: (snapshot) =>
    groupPodsBySymptom(snapshot, (pod) => {
      const container = containerWith(snapshot, pod, "init-runs");
      const since = container?.runsSince ?? podStartTime(pod);
      if (container === undefined) return null;
      // If the workload already lacks the pod, the init container is a better answer than "too few pods".
      const workload = snapshot.workload(pod);
      const lacksPods = /^(Deployment|\w+Set)$/.test(String(workload.kind)) && lacksReadyPods(workload);
      if (snapshot.at - (since ?? 0) <= (lacksPods ? startingMs : initGraceMs)) return null;
      // The failed Job that it waits for is the cause.
      if (snapshot.all("Job").some((job) => isTrue(job, "Failed") && isAwaitedByPod(job, pod))) return null;
      return { key: container.name, since, container, pod };
    }).map((group) => {
      const { container, pod, since } = group.sign;
      const release = findBlamedRelease(snapshot, group);
      const lastLine = lastLogLine(snapshot.log(pod, container.name));
      return {
        ...workloadFindingFields(group),
        message: `${formatPodCount(snapshot, group)} can't start: ${containerText(container)} does not end`,
        evidence: [
          {
            message: `It has run for ${formatMinutesToDays(snapshot.at - (since ?? 0))}.`,
            weight: snapshot.at - (since ?? 0) > initGraceMs ? 70 : 55,
          },
          ...(lastLine === "" ? [] : [{ message: `${logPreface}${lastLine}`, weight: 0 }]),
          ...(release?.evidence ?? []),
        ],
        next: [...rollbackSteps(release, group.workload), logStep(pod, container, false)],
      };
    }),
};

const startupFails: Cause = {
  slug: "startup-probe-fails",
  layer: "container",
  means: "A container runs, but its startup probe has not passed in the time that it allows.",
  shownBy: "A running container that has not started, and Kubernetes' events Unhealthy.",
  fix: "Read its log, and compare the probe's port and path with the program's.",
  find: (snapshot) =>
    groupPodsBySymptom(snapshot, (pod) => {
      const container = containerWith(snapshot, pod, "startup-probe");
      if (container === undefined || isStarting(snapshot, pod)) return null;
      const reported = eventsOfContainer(snapshot, pod, container, "Unhealthy")
        .map((event) => textAt(event, "message"))
        .find((text) => text.startsWith("Startup probe"));
      return { key: container.name, since: container.runsSince, container, said: reported, pod };
    }).map((group) => {
      const { container, said, pod } = group.sign;
      const release = findBlamedRelease(snapshot, group);
      return {
        ...workloadFindingFields(group),
        message: `the startup probe of ${formatPodCount(snapshot, group)} fails in ${containerText(container)}`,
        evidence: [{ message: said ?? "It runs, and has not started.", weight: 75 }, ...(release?.evidence ?? [])],
        next: [...rollbackSteps(release, group.workload), logStep(pod, container, false)],
      };
    }),
};

/** The scheduler's warnings are outdated once the pod has a node. The kubelet starts a pod in spite of the other warnings. */
const harmlessReasons =
  /^(FailedScheduling|FailedScaleUp|FailedToRetrieveImagePullSecret|DNSConfigForming|PolicyViolation)$/;

function findNotCreated(snapshot: Snapshot, pod: KubeObject) {
  const node = textAt(pod, "spec", "nodeName");
  if (!isActivePod(pod) || node === "" || isTrue(pod, "Ready") || isStarting(snapshot, pod)) return null;
  // Containers that only wait for an earlier init container are skipped.
  const troubled = containersOf(pod).filter((entry) => findTrouble(snapshot, pod, entry) !== "none");
  const [container] = troubled;
  if (container === undefined || troubled.some((entry) => findTrouble(snapshot, pod, entry) !== "creating"))
    return null;
  if (hasVolumeOrSandboxEvent(snapshot, pod)) return null;
  const since = changedAt(pod, "Ready") ?? podStartTime(pod);
  const warning = snapshot
    .events(nameOf(pod))
    .find((event) => event.type === "Warning" && !harmlessReasons.test(textAt(event, "reason")));
  const pull = pullUnderWay(snapshot, pod);
  const symptom = (key: string, what: string) => ({ key, since, what, pod, node });
  if (warning !== undefined && pull === undefined && container.lastEnd === null)
    return symptom(
      textAt(warning, "reason"),
      `${textAt(warning, "reason")}: ${redactAndShorten(textAt(warning, "message"), 200)}`,
    );
  if (snapshot.at - (since ?? 0) <= slowStartMs) return null;
  if (pull !== undefined)
    return symptom("pull", `the pull does not end: ${redactAndShorten(textAt(pull, "message"), 200)}`);
  if (container.state === "unreported") return symptom("silent", `the kubelet of ${node} reports no container`);
  return symptom("waits", `${containerText(container)} stays in ${container.waits || container.state}`);
}

const notCreated: Cause = {
  slug: "pod-not-started",
  layer: "container",
  means: "A pod has a node, and its containers are not created, for a reason that no other cause names.",
  shownBy: "A warning about the pod, which is quoted, or ten minutes without progress, as in a pull that does not end.",
  fix: "Read the pod's events, then the log of the kubelet on its node.",
  find: (snapshot) =>
    groupPodsBySymptom(snapshot, (pod) => findNotCreated(snapshot, pod)).map((group) => {
      const { what, pod, node, key } = group.sign;
      return {
        ...workloadFindingFields(group),
        message: `${formatPodCount(snapshot, group)} can't start: ${what}`,
        evidence: [
          { message: `${nameOf(pod).name} waits on node ${node}.`, weight: key === "waits" ? 60 : 70 },
          ...oneNodeEvidence(snapshot, group),
        ],
        next: [{ kind: "run", label: "Events", verb: "events", on: nameOf(pod) }],
      };
    }),
};

export const notStartedCauses: readonly Cause[] = [initHangs, startupFails, notCreated];
