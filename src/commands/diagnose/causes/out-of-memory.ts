// Finds containers that the kernel killed for running out of memory.
import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Cause } from "../cause.ts";
import { containersOf, firstEndOf, isFailing } from "../containers.ts";
import { nameOf } from "../named.ts";
import { formatPodCount, groupPodsBySymptom, isWanted, onWorkload, problemSince } from "../pod-groups.ts";
import { releaseBehind, rollbackSteps } from "../release.ts";
import { earliest } from "../times.ts";
import type { World } from "../world.ts";

export const outOfMemory: Cause = {
  slug: "out-of-memory",
  layer: "container",
  means: "A container used more memory than its limit allows, and the kernel ended it.",
  shownBy: "OOMKilled in the pod's status.",
  fix: "Raise the memory limit, or find what grows. If it began with a release, roll back.",
  find: (world) =>
    groupPodsBySymptom(world, (pod) => symptomOf(world, pod)).map((group) => {
      const { name, limit } = group.sign;
      const release = releaseBehind(world, group);
      const within = limit === "" ? "the node's memory" : `its limit of ${limit}`;
      return {
        ...onWorkload(group),
        says: `Container ${name} runs out of memory: it needs more than ${within}`,
        evidence: [
          { says: `OOMKilled in the status of ${formatPodCount(world, group)}.`, weight: 90 },
          ...(release?.evidence ?? []),
        ],
        next: [
          ...rollbackSteps(release, group.workload),
          { kind: "run", label: "Usage", verb: "top", on: nameOf(group.workload) },
          { kind: "edit", says: `Raise resources.limits.memory of container ${name}.` },
        ],
      };
    }),
};

function symptomOf(world: World, pod: KubeObject) {
  if (!isWanted(pod)) return null;
  const container = containersOf(pod).find((one) => one.end?.reason === "OOMKilled" && isFailing(one, world.at));
  if (container === undefined) return null;
  const told = problemSince(world, pod, ["BackOff", "OOMKilling"]) ?? container.end?.finishedAt ?? null;
  const since = earliest([told, firstEndOf(pod, container)]);
  return {
    key: container.name,
    since,
    name: container.name,
    limit: textAt(container.spec, "resources", "limits", "memory"),
  };
}
