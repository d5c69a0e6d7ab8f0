// Checks whether a pod that a manifest wrote has become ready, or has run to its end.

import type { V1Pod } from "@kubernetes/client-node";
import { at, type Kube, listAt, numberAt, textAt } from "../../core/kube/fields.ts";
import { fullName, type ObjectRef } from "../../core/kube/kube.ts";
import type { Goal } from "../../core/records/plan.ts";
import type { JobStatus } from "../job-status.ts";
import { podState } from "../pod-state.ts";
import type { Judge } from "./judge.ts";

interface PodExpected {
  readonly until: "ready" | "ended";
  readonly write: "created" | "updated";
  /** Its full name, for the commands in a message. */
  readonly target: string;
}

/** Many programs exit a few times while a proxy or a database is starting. */
const maxRestarts = 3;

/** `kubectl run --restart=Never` also makes servers. A port or a readiness probe gives them away. */
export function runsToEnd(pod: Kube<V1Pod>): boolean {
  const isServer = listAt(pod, "spec", "containers").some(
    (container) => at(container, "readinessProbe") !== undefined || listAt(container, "ports").length > 0,
  );
  return !isServer && ["Never", "OnFailure"].includes(textAt(pod, "spec", "restartPolicy"));
}

export function podGoal(ref: ObjectRef, pod: Kube<V1Pod>, write: PodExpected["write"]): Goal {
  const expected = { until: runsToEnd(pod) ? "ended" : "ready", write, target: fullName(ref) } satisfies PodExpected;
  return { kind: "status", object: ref, judge: podJudge.name, expected };
}

export const podJudge: Judge = {
  name: "pod",
  read(pod, expected) {
    const [kind, says] = judgePod(pod, expected);
    const message = `Pod ${textAt(pod, "metadata", "name")} ${says}`;
    return { kind, done: kind === "succeeded" ? 1 : 0, total: 1, message };
  },
};

function judgePod(pod: Kube<V1Pod>, expected: Kube<PodExpected>): readonly [JobStatus["kind"], string] {
  const { phase, ready, restarts, trouble } = podState(pod);
  const log = `Its log: \`/ops logs ${textAt(expected, "target")}\``;
  if (phase === "Succeeded") return ["succeeded", `succeeded. ${log}`];
  if (phase === "Failed") return ["failed", `failed: ${describeExit(pod) ?? trouble?.reason ?? "Error"}. ${log}`];

  const isNew = expected.write === "created";
  if (!isNew && !runsItsImages(pod)) return ["running", "does not run its new image yet."];
  if (ready) return expected.until === "ready" ? ["succeeded", "is ready."] : ["running", "is still running."];
  // An updated pod also counts the restarts of its earlier image.
  if (isNew && restarts > maxRestarts) return ["failed", `keeps exiting. ${log}`];
  return ["running", `is not ready (${trouble?.reason ?? phase}).`];
}

/** Names the first container that has failed. Its own message is left out, since that may hold lines of its log. */
export function describeExit(pod: Kube<V1Pod>): string | null {
  const statuses = [...listAt(pod, "status", "initContainerStatuses"), ...listAt(pod, "status", "containerStatuses")];
  for (const status of statuses) {
    const end = at(status, "state", "terminated");
    const code = numberAt(end, 0, "exitCode");
    if (code === 0) continue;

    const reason = textAt(end, "reason");
    return `container ${textAt(status, "name")} exited with code ${code}${["", "Error"].includes(reason) ? "" : ` (${reason})`}`;
  }
  return null;
}

/** A runtime reports an image with its registry in front, and a digest only in the image's id. */
function runsItsImages(pod: Kube<V1Pod>): boolean {
  return listAt(pod, "spec", "containers").every((container) => {
    const status = listAt(pod, "status", "containerStatuses").find((one) => at(one, "name") === at(container, "name"));
    const [image = "", digest] = textAt(container, "image").split("@");
    if (digest !== undefined) return [at(status, "imageID"), at(status, "image")].join().includes(digest);
    return [image, `${image}:latest`].some((name) => `/${textAt(status, "image")}`.endsWith(`/${name}`));
  });
}
