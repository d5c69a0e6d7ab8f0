// Finds containers that are throttled at their CPU limit.
// Many healthy ones are, so it counts as a cause only if something is slow at the same time.
import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Signalled } from "../../../core/ports/signals.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import { containersOf, isFailing, isWanted } from "../../../kubernetes/health/containers.ts";
import { lastSeen } from "../../../kubernetes/health/events.ts";
import { quantity } from "../../../kubernetes/quantity.ts";
import type { Cause } from "../cause.ts";
import type { Finding, Next } from "../finding.ts";
import { nameOf } from "../named.ts";
import type { World } from "../world.ts";

/** Two events that begin within this time count as simultaneous. */
const nearMs = 10 * minuteMs;
const timedOut = /deadline exceeded|Client\.Timeout|timed out/;

const throttled: Cause = {
  // Before `container`, so that it explains the probes that fail.
  slug: "cpu-throttled",
  layer: "configuration",
  means: "A container waits at its CPU limit so often that its requests are slow or its probes time out.",
  shownBy: "The kubelet's metrics in Prometheus, with probes that time out or requests that became slow at that time.",
  fix: "Raise the CPU limit, or add replicas.",
  find: (world) => findings(world).filter(({ evidence }) => evidence.length > 1),
};

const tight: Cause = {
  slug: "cpu-limit-tight",
  layer: "configuration",
  isRisk: true,
  means: "A container often waits at its CPU limit, and nothing is known to suffer from it.",
  shownBy: "The kubelet's metrics in Prometheus.",
  fix: "Raise the CPU limit if response times matter.",
  find: (world) => findings(world).filter(({ evidence }) => evidence.length === 1),
};

function findings(world: World): readonly Omit<Finding, "cause">[] {
  return world.signals.flatMap((signal) => {
    const named = signal.kind === "throttling" ? (signal.on ?? world.target) : null;
    const asked = named === null ? undefined : world.get(named);
    if (asked === undefined) return [];
    const pods = (asked.kind === "Pod" ? [asked] : world.pods(asked)).filter(isWanted);
    const late = pods.filter((pod) => missesProbes(world, pod, signal));
    const slow = world.signals.find((one) => one.isSlow === true && beganTogether(one, signal));
    const on = nameOf(asked);
    return [
      {
        object: on,
        since: signal.since,
        harmed: [...late.map(nameOf), on],
        says: signal.says,
        evidence: [
          { says: `${signal.says} (${signal.source}).`, weight: 40, isSaid: true },
          ...(late.length === 0 ? [] : [{ says: `Probes time out in ${late.length} of its pods.`, weight: 45 }]),
          ...(slow === undefined ? [] : [{ says: `${slow.says}, since the same time.`, weight: 35 }]),
        ],
        next: [
          { kind: "run", label: "Plot", verb: "metrics throttled", on },
          raise(world.workload(asked), pods, signal.container ?? ""),
        ],
      },
    ];
  });
}

const beganTogether = ({ since: a }: Signalled, { since: b }: Signalled): boolean =>
  a !== null && b !== null && Math.abs(a - b) <= nearMs;

/** A container that runs out of memory or ends by itself has another cause, whatever its probes say. */
function missesProbes(world: World, pod: KubeObject, { container: name }: Signalled): boolean {
  const container = containersOf(pod).find((one) => one.name === name);
  if (container === undefined || (container.isReady && !isFailing(container, world.at))) return false;
  const { end } = container;
  if (end !== null && (end.reason === "OOMKilled" || ![0, 137, 143].includes(end.exitCode))) return false;
  return world.events(nameOf(pod)).some((event) => {
    const isOwn = ["", `spec.containers{${name}}`].includes(textAt(event, "involvedObject", "fieldPath"));
    const isNew = world.at - lastSeen(event) <= nearMs;
    return isOwn && isNew && event.reason === "Unhealthy" && timedOut.test(textAt(event, "message"));
  });
}

function raise(workload: KubeObject, pods: readonly KubeObject[], container: string): Next {
  const { kind, namespace, name } = nameOf(workload);
  const resources = pods.flatMap(containersOf).find((one) => one.name === container)?.resources;
  const limit = quantity(textAt(resources, "limits", "cpu"));
  if (limit === null || !["Deployment", "StatefulSet", "DaemonSet"].includes(kind))
    return { kind: "edit", says: `Raise resources.limits.cpu of container ${container}.` };
  const what = `${kind.toLowerCase()}/${name} --namespace ${namespace} --containers ${container}`;
  const paste = `kubectl set resources ${what} --limits cpu=${Math.round(limit * 2_000)}m`;
  return { kind: "edit", says: "To double its CPU limit:", paste };
}

export const throttlingCauses: readonly Cause[] = [throttled, tight];
