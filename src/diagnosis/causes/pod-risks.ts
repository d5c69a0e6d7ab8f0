// Finds risks of pods that run: recent restarts, and a resize in place that the kubelet does not apply.
import { textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { hourMs } from "../../core/time/duration.ts";
import { readCondition } from "../../kubernetes/health/conditions.ts";
import { findTrouble } from "../../kubernetes/health/container-trouble.ts";
import {
  type Container,
  containersOf,
  containerText,
  isActivePod,
  isLost,
} from "../../kubernetes/health/containers.ts";
import { startingMs } from "../../kubernetes/health/starting.ts";
import type { Cause } from "../cause.ts";
import { formatPodCount, groupPodsBySymptom, workloadFindingFields } from "../pod-groups.ts";
import { raiseLimitStep } from "../resource-steps.ts";
import { readyNowEvidence } from "../restarts.ts";
import type { Snapshot } from "../snapshot.ts";
import { logStep } from "./crashes.ts";

/** A single crash is common, for example while a database starts. An out-of-memory kill tends to repeat. */
function hasRestarted(snapshot: Snapshot, pod: KubeObject, container: Container): boolean {
  const { end, restarts, state } = container;
  if (state !== "running" || end === null || isLost(end) || snapshot.at - (end.finishedAt ?? 0) > hourMs) return false;
  return (end.reason === "OOMKilled" || restarts >= 3) && findTrouble(snapshot, pod, container) === "none";
}

const restarted: Cause = {
  slug: "restarted-recently",
  layer: "container",
  isRisk: true,
  means: "A container is ready, but within the last hour it was killed for memory, or crashed after earlier restarts.",
  shownBy: "The last termination and the number of restarts in the pod's status.",
  fix: "Read the log of the run that ended.",
  find: (snapshot) =>
    groupPodsBySymptom(snapshot, (pod) => {
      const container = isActivePod(pod)
        ? containersOf(pod).find((entry) => hasRestarted(snapshot, pod, entry))
        : undefined;
      if (container === undefined) return null;
      const { reason, exitCode, finishedAt = null } = container.end ?? {};
      const how = reason === "OOMKilled" ? "was killed for memory" : `ended with exit code ${exitCode}`;
      return { key: `${container.name} ${how}`, since: finishedAt, container, how, pod };
    }).map((group) => {
      const { container, how, pod } = group.sign;
      const hit = { container: container.name, resource: "memory", resources: container.resources };
      const raise = raiseLimitStep({ snapshot, workload: group.workload, byHand: "" }, hit);
      const fixes = container.end?.reason === "OOMKilled" && raise.kind === "run" ? [raise] : [];
      return {
        ...workloadFindingFields(group),
        message: `${containerText(container)} of ${formatPodCount(snapshot, group)} ${how} within the last hour`,
        evidence: readyNowEvidence(snapshot, container).map((entry) => ({ ...entry, weight: 55 })),
        next: [logStep(pod, container), ...fixes],
      };
    }),
};

/** Returns an unfinished in-place resize, with the kubelet's message to append to a sentence. */
export function pendingResize(pod: KubeObject): { readonly since: number | null; readonly why: string } | null {
  const pending = ["PodResizePending", "PodResizeInProgress"]
    .map((type) => readCondition(pod, type))
    .find((condition) => condition?.isTrue === true);
  // Kubernetes before 1.33 has a field instead of the conditions.
  const legacyStatus = textAt(pod, "status", "resize");
  if (!pending && !["Infeasible", "Deferred"].includes(legacyStatus)) return null;
  const details = [pending?.reason ?? legacyStatus, pending?.message ?? ""].filter((part) => part !== "").join(": ");
  return { since: pending?.since ?? null, why: details === "" ? "" : ` (${details})` };
}

const resizeWaits: Cause = {
  slug: "pod-resize-waits",
  layer: "pod",
  isRisk: true,
  means: "A pod's resources were changed in place, and it still runs with the old ones.",
  shownBy: "The pod's condition PodResizePending or PodResizeInProgress.",
  fix: "Make room on its node, or replace the pod by one with the new resources.",
  find: (snapshot) =>
    groupPodsBySymptom(snapshot, (pod) => {
      const resize = isActivePod(pod) ? pendingResize(pod) : null;
      if (resize === null || snapshot.at - (resize.since ?? 0) <= startingMs) return null;
      return { ...resize, key: "", node: textAt(pod, "spec", "nodeName") };
    }).map((group) => ({
      ...workloadFindingFields(group),
      message: `node ${group.sign.node} does not apply the resize of ${formatPodCount(snapshot, group)}${group.sign.why}`,
      involvesNode: true,
      evidence: [{ message: "The pod still runs with its old resources.", weight: 60 }],
      next: [{ kind: "edit", message: "Make room on the node, or replace the pod by one with the new resources." }],
    })),
};

export const podRiskCauses: readonly Cause[] = [restarted, resizeWaits];
