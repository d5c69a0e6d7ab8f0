// Finds short episodes that repeat, of which a pod's status shows nothing in between.

import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { counted } from "../../../core/text/plural.ts";
import { containersOf } from "../../../kubernetes/health/containers.ts";
import { readinessFailures } from "../../../kubernetes/health/probe-history.ts";
import type { Symptom } from "../../../kubernetes/health/symptom.ts";
import { earliest } from "../../../kubernetes/health/times.ts";
import type { Cause } from "../cause.ts";
import { healthOf, podOf, servingWorkloads, symptomsOf } from "../health.ts";
import { keyOf, nameOf } from "../named.ts";
import { formatPodCount, groupPodsBySymptom, onWorkload } from "../pod-groups.ts";
import { releaseBehind, rollbackSteps } from "../release.ts";
import type { World } from "../world.ts";
import { logStep } from "./crashes.ts";
import { failedPods } from "./failed-pods.ts";

const flaps: Cause = {
  slug: "readiness-flaps",
  layer: "container",
  means:
    "Pods lose their readiness again and again while their containers keep running, and get no requests each time.",
  shownBy:
    "Three losses of readiness within 15 minutes, as the bot's watches saw them. Otherwise many events Unhealthy with passed probes between them.",
  fix: "See why the probe fails at times: often load, long pauses of the program, or something that it calls.",
  find: (world) =>
    groupPodsBySymptom(world, (pod) => flappingOf(world, pod)).map((group) => {
      const { pod, container, said } = group.sign;
      const release = releaseBehind(world, group);
      return {
        ...onWorkload(group),
        says: `the readiness of ${formatPodCount(world, group)} fails again and again`,
        evidence: [
          { says: "A pod gets no requests while it is not ready, even if it is ready now.", weight: 70 },
          ...(said === "" ? [] : [{ says: said, weight: 10 }]),
          ...(release?.evidence ?? []),
        ],
        next: [...rollbackSteps(release, group.workload), logStep(pod, container, false)],
      };
    }),
};

function flappingOf(world: World, pod: KubeObject) {
  const symptoms = symptomsOf(world, pod);
  const symptom = symptoms.find(({ kind, level }) => kind === "flapping" && level !== "noted");
  if (symptom === undefined) return null;
  const running = containersOf(pod).filter(({ state }) => state === "running");
  const container = running.find((one) => readinessFailures(world, pod, one).length > 0) ?? running.at(-1);
  if (container === undefined) return null;
  const said = textAt(readinessFailures(world, pod, container)[0], "message");
  return { key: "", since: symptom.since, pod, container, said };
}

const evictedAgain: Cause = {
  slug: "evicted-repeatedly",
  layer: "pod",
  means: "The kubelet evicts a workload's pods again and again, and the evicted pods have been deleted since.",
  shownBy: "The events Evicted of the last hour, and the evictions that the bot's watches saw.",
  fix: "Read the events. Raise the disk limit that they name, or set requests to what the pods use.",
  find: (world) => {
    const repeats = (one: Symptom): boolean => one.kind === "evicted" && one.level !== "noted";
    const evicting = servingWorkloads(world).filter((one) => healthOf(world, one).symptoms.some(repeats));
    // Evicted pods that still exist are better evidence.
    const told =
      evicting.length === 0 ? [] : failedPods.flatMap(({ find }) => find(world)).map(({ object }) => keyOf(object));
    return evicting
      .filter((workload) => !told.includes(keyOf(nameOf(workload))))
      .map((workload) => {
        const evictions = healthOf(world, workload).symptoms.filter(repeats);
        const pods = evictions.map((one) => podOf(workload, one));
        const said = pods.flatMap(world.events).find(({ reason }) => reason === "Evicted");
        return {
          object: nameOf(workload),
          since: earliest(evictions.map(({ since }) => since)),
          harmed: [nameOf(workload), ...pods],
          says: "its pods are evicted again and again",
          evidence: [
            { says: `${counted(evictions.length, "eviction")} in the last hour.`, weight: 85 },
            ...(said === undefined ? [] : [{ says: textAt(said, "message"), weight: 0 }]),
          ],
          next: [{ kind: "run" as const, label: "Events", verb: "events", on: nameOf(workload) }],
        };
      });
  },
};

export const repeated: readonly Cause[] = [flaps, evictedAgain];
