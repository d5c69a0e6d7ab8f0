// Finds containers that the kubelet restarts because a liveness or startup probe fails.
import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Cause } from "../cause.ts";
import { type Container, containersOf, isFailing } from "../containers.ts";
import { nameOf } from "../named.ts";
import { formatPodCount, groupPodsBySymptom, isWanted, onWorkload, problemSince } from "../pod-groups.ts";
import { releaseBehind, rollbackSteps } from "../release.ts";
import type { World } from "../world.ts";

export const probeKills: Cause = {
  slug: "liveness-probe-kills",
  layer: "container",
  means: "The kubelet restarts a container because its liveness or startup probe fails, not because its program ended.",
  shownBy: "Kubernetes' events Killing and Unhealthy about the pod.",
  fix: "See why the probe's address does not answer in time; if the program only starts slowly, give it a startup probe.",
  find: (world) =>
    groupPodsBySymptom(world, (pod) => symptomOf(world, pod)).map((group) => {
      const { kind, said } = group.sign;
      const release = releaseBehind(world, group);
      return {
        ...onWorkload(group),
        says: `Kubernetes restarts ${formatPodCount(world, group)}: the ${kind} probe fails`,
        evidence: [{ says: said, weight: 85 }, ...(release?.evidence ?? [])],
        next: [
          ...rollbackSteps(release, group.workload),
          { kind: "run", label: "Log", verb: "logs", on: nameOf(group.pods[0] ?? group.workload) },
        ],
      };
    }),
};

function symptomOf(world: World, pod: KubeObject) {
  if (!isWanted(pod)) return null;
  const container = containersOf(pod).find((one) => isFailing(one, world.at) && isKilledByProbe(world, pod, one));
  if (container === undefined) return null;
  const kind = killing(world, pod, container);
  const said = world.events(nameOf(pod)).find((event) => probeIn(event)?.toLowerCase() === kind);
  const since = problemSince(world, pod, ["Unhealthy"]);
  return { key: `${container.name} ${kind}`, since, kind, said: said === undefined ? "" : textAt(said, "message") };
}

/** `liveness` or `startup`; "" where no probe ended the container. */
function killing(world: World, pod: KubeObject, container: Container): string {
  const killed = world
    .events(nameOf(pod))
    .find(
      (event) =>
        textAt(event, "reason") === "Killing" &&
        ["Container", "Init container"].some((kind) =>
          textAt(event, "message").startsWith(`${kind} ${container.name} failed `),
        ),
    );
  return /failed (liveness|startup) probe/.exec(textAt(killed, "message"))?.[1] ?? "";
}

const probeIn = (event: KubeObject): string | undefined =>
  textAt(event, "reason") === "Unhealthy" ? /^(Liveness|Startup) probe/.exec(textAt(event, "message"))?.[1] : undefined;

export const isKilledByProbe = (world: World, pod: KubeObject, container: Container): boolean =>
  killing(world, pod, container) !== "";
