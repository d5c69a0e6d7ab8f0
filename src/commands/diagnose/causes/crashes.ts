// Finds containers whose program exits with an error.

import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Cause } from "../cause.ts";
import { type Container, containersOf, firstEndOf, isFailing } from "../containers.ts";
import type { Evidence } from "../finding.ts";
import { reasonIn } from "../log-reason.ts";
import { nameOf } from "../named.ts";
import { formatPodCount, groupPodsBySymptom, isWanted, onWorkload, problemSince } from "../pod-groups.ts";
import { releaseBehind, rollbackSteps } from "../release.ts";
import { runAgain } from "../run-again.ts";
import { earliest } from "../times.ts";
import type { World } from "../world.ts";
import { isKilledByProbe } from "./probe-kills.ts";

export const crashes: Cause = {
  slug: "container-crashes",
  layer: "container",
  means: "A container's program ends with an error again and again, so Kubernetes waits longer before each new start.",
  shownBy: "The exit code and the number of restarts in the pod's status, and the last lines of its log.",
  fix: "Read the log. If it began with a release, roll back; otherwise mend what the log names.",
  find: (world) =>
    groupPodsBySymptom(world, (pod) => symptomOf(world, pod)).map((group) => {
      const { container, why } = group.sign;
      const release = releaseBehind(world, group);
      const named = release === null ? `Container ${container.name}` : `Release ${release.revision}`;
      const earlier = container.restarts > 0 ? { flags: "--previous" } : {};
      return {
        ...onWorkload(group),
        says: `${named} ends with exit code ${container.end?.exitCode}${why === "" ? "" : `: ${why}`}`,
        evidence: [...evidenceOf(container, formatPodCount(world, group), why), ...(release?.evidence ?? [])],
        next: [
          ...rollbackSteps(release, group.workload),
          { kind: "run", label: "Log", verb: "logs", on: nameOf(group.pods[0] ?? group.workload), ...earlier },
          ...runAgain(world, group.workload),
        ],
      };
    }),
};

function symptomOf(world: World, pod: KubeObject) {
  if (!isWanted(pod)) return null;
  const container = containersOf(pod).find(
    (one) => isFailing(one, world.at) && isCrash(one) && !isKilledByProbe(world, pod, one),
  );
  if (container === undefined) return null;
  const why = reasonIn(world.log(pod, container.name)) || (container.end?.message.split("\n").at(-1) ?? "");
  const told = problemSince(world, pod, ["BackOff"]) ?? container.end?.startedAt ?? null;
  const since = earliest([told, firstEndOf(pod, container)]);
  return { key: `${container.name} ${container.end?.exitCode}`, since, container, why };
}

/** Exit codes 126 and 127 mean that the command can't run at all. These and OOM kills have their own causes. */
export const isCrash = ({ end, restarts, waits }: Container): boolean =>
  end !== null &&
  end.reason !== "OOMKilled" &&
  !["StartError", "ContainerCannotRun"].includes(end.reason) &&
  ![126, 127].includes(end.exitCode) &&
  (waits === "CrashLoopBackOff" || restarts > 0 || waits === "");

function evidenceOf(container: Container, pods: string, why: string): readonly Evidence[] {
  const how = container.restarts > 0 ? "restarted, the last time" : "ended";
  return [
    { says: `${upper(pods)} ${how} with exit code ${container.end?.exitCode}.`, weight: 60 },
    ...(why === "" ? [] : [{ says: `Its log ends with: ${why}`, weight: 25, isSaid: true } as const]),
  ];
}

const upper = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
