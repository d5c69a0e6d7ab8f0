// Finds autoscalers that can't do their work. One at its minimum, or on a workload scaled to 0, is healthy.
import { listAt, mapAt, numberAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { nearest } from "../../../core/text/nearest.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import { conditionIn } from "../../../kubernetes/health/conditions.ts";
import { quantity } from "../../../kubernetes/quantity.ts";
import { workloadsIn } from "../backends.ts";
import type { Cause } from "../cause.ts";
import { keyOf, type Named, nameOf } from "../named.ts";
import type { World } from "../world.ts";

/** Metrics of new pods take some minutes. */
const settlingMs = 5 * minuteMs;

/** Returns the autoscaler's target. */
export const scaledBy = (autoscaler: KubeObject): Named => ({
  kind: textAt(autoscaler, "spec", "scaleTargetRef", "kind"),
  namespace: textAt(autoscaler, "metadata", "namespace"),
  name: textAt(autoscaler, "spec", "scaleTargetRef", "name"),
});

/** Source: k8s.io/kubernetes pkg/controller/podautoscaler. */
const lacksRequest = /missing (?:pod-level )?request for (\S+) in (?:container (\S+) of )?Pod/;

/** Returns the condition that says why it can't compute the replica count; null if it can, or need not. */
function metricsFailure(world: World, autoscaler: KubeObject) {
  const active = conditionIn(autoscaler, "ScalingActive");
  if (active?.isFalse !== true || active.reason === "ScalingDisabled") return null;
  return active.since !== null && world.at - active.since < settlingMs ? null : active;
}

const onScaled = (autoscaler: KubeObject, since: number | null) => ({
  object: nameOf(autoscaler),
  since,
  harmed: [scaledBy(autoscaler)],
});

const blind: Cause = {
  slug: "autoscaler-blind",
  layer: "workload",
  means: "An autoscaler gets no metrics, so it neither adds nor removes pods.",
  shownBy: "The autoscaler's condition ScalingActive.",
  fix: "Mend what serves the metrics, or scale by hand until then.",
  find: (world) =>
    world.all("HorizontalPodAutoscaler").flatMap((autoscaler) => {
      const active = metricsFailure(world, autoscaler);
      if (active === null || lacksRequest.test(active.message)) return [];
      return [
        {
          ...onScaled(autoscaler, active.since),
          says: `${active.reason === "AmbiguousSelector" ? "Several autoscalers control its pods" : "Its autoscaler gets no metrics"}, so the number of pods stays as it is`,
          // Pods that are not ready have no metrics, and their own cause matters more.
          evidence: [{ says: active.message, weight: /unready|no metrics returned/.test(active.message) ? 55 : 70 }],
          next: [{ kind: "run", label: "Usage", verb: "top", on: scaledBy(autoscaler) }],
        },
      ];
    }),
};

const needsRequests: Cause = {
  slug: "autoscaler-needs-requests",
  layer: "workload",
  means: "An autoscaler measures usage against what containers request, and one of them requests nothing.",
  shownBy: "The autoscaler's condition ScalingActive, which names the container.",
  fix: "Declare resources.requests for that container.",
  find: (world) =>
    world.all("HorizontalPodAutoscaler").flatMap((autoscaler) => {
      const active = metricsFailure(world, autoscaler);
      const [, resource = "", container = ""] = lacksRequest.exec(active?.message ?? "") ?? [];
      if (active === null || resource === "") return [];
      const usual = resource === "memory" ? "256Mi" : "100m";
      return [
        {
          ...onScaled(autoscaler, active.since),
          says: `Its autoscaler can't work: ${container === "" ? "the pod" : `container ${container}`} requests no ${resource}`,
          evidence: [{ says: active.message, weight: 70 }],
          next: [
            {
              kind: "edit",
              says: "Request what it usually uses, for example:",
              paste: `resources:\n  requests:\n    ${resource}: ${usual}`,
            },
          ],
        },
      ];
    }),
};

const atMaximum: Cause = {
  slug: "autoscaler-at-maximum",
  layer: "workload",
  means:
    "A workload has as many pods as its autoscaler may give it, and they are busier than they should be. People notice slow answers.",
  shownBy: "The autoscaler's condition ScalingLimited, and its metrics above their target.",
  fix: "Raise maxReplicas, or find out why the load is higher than usual.",
  find: (world) =>
    world.all("HorizontalPodAutoscaler").flatMap((autoscaler) => {
      const limited = conditionIn(autoscaler, "ScalingLimited");
      const load = loadOf(autoscaler);
      if (limited?.isTrue !== true || limited.reason !== "TooManyReplicas" || load === null) return [];
      const max = numberAt(autoscaler, 1, "spec", "maxReplicas");
      const enough = Math.max(max + 1, Math.ceil(max * load.ratio));
      const { namespace, name } = nameOf(autoscaler);
      return [
        {
          ...onScaled(autoscaler, limited.since),
          says: `Its pods are too busy, and its autoscaler may not go beyond ${max}`,
          evidence: [{ says: `${load.name} is at ${load.current}; the target is ${load.target}.`, weight: 55 }],
          next: [
            {
              kind: "edit",
              says: `This load needs about ${enough} pods:`,
              paste: `kubectl patch hpa ${name} --namespace ${namespace} --type merge --patch '{"spec":{"maxReplicas":${enough}}}'`,
            },
          ],
        },
      ];
    }),
};

const targetMissing: Cause = {
  slug: "autoscaler-without-target",
  layer: "workload",
  isRisk: true,
  means: "An autoscaler is for a workload that does not exist.",
  shownBy: "The autoscaler's condition AbleToScale.",
  fix: "Correct its scaleTargetRef, or delete it.",
  find: (world) =>
    world.all("HorizontalPodAutoscaler").flatMap((autoscaler) => {
      const able = conditionIn(autoscaler, "AbleToScale");
      if (able?.isFalse !== true || !isLeftOver(world, autoscaler, able.message)) return [];
      const { kind, name } = scaledBy(autoscaler);
      return [
        {
          object: nameOf(autoscaler),
          since: able.since,
          harmed: [nameOf(autoscaler)],
          next: [],
          says: `The autoscaler ${nameOf(autoscaler).name} is for the ${kind} ${name}, which does not exist`,
          evidence: [{ says: able.message, weight: 40 }],
        },
      ];
    }),
};

/** Returns a workload without an autoscaler whose name equals this autoscaler's, or is close to that of its target. */
function meantBy(world: World, autoscaler: KubeObject): Named | undefined {
  const scaled = new Set(world.all("HorizontalPodAutoscaler").map((one) => keyOf(scaledBy(one))));
  return [...workloadsIn(world, autoscaler), ...world.all("Rollout")]
    .map(nameOf)
    .filter(
      (one) => one.namespace === nameOf(autoscaler).namespace && one.kind !== "DaemonSet" && !scaled.has(keyOf(one)),
    )
    .find(
      ({ name }) =>
        name === nameOf(autoscaler).name ||
        name === scaledBy(autoscaler).name ||
        nearest(scaledBy(autoscaler).name, [name]).length > 0,
    );
}

const isLeftOver = (world: World, autoscaler: KubeObject, said: string): boolean =>
  /not found/.test(said) &&
  (world.target === null || keyOf(world.target) !== keyOf(nameOf(autoscaler))) &&
  meantBy(world, autoscaler) === undefined;

const unable: Cause = {
  slug: "autoscaler-cannot-scale",
  layer: "workload",
  comesFrom: ["control plane"],
  means: "An autoscaler can't read or set the replicas of its workload, for example because it names it wrongly.",
  shownBy: "The autoscaler's condition AbleToScale, and a workload of nearly that name.",
  fix: "Correct its scaleTargetRef.",
  find: (world) =>
    world.all("HorizontalPodAutoscaler").flatMap((autoscaler) => {
      const able = conditionIn(autoscaler, "AbleToScale");
      // A conflict with another write is over at the next try.
      if (
        able?.isFalse !== true ||
        isLeftOver(world, autoscaler, able.message) ||
        /has been modified/.test(able.message)
      )
        return [];
      const [on, named] = [nameOf(autoscaler), scaledBy(autoscaler)];
      const meant = world.get(named) === undefined ? meantBy(world, autoscaler) : undefined;
      return [
        {
          object: on,
          since: able.since,
          harmed: [meant ?? named],
          says: `The autoscaler ${on.name} can't scale the ${named.kind} ${named.name}`,
          evidence: [{ says: able.message, weight: 70 }],
          next: [
            {
              kind: "edit",
              says: `Check its scaleTargetRef.${meant === undefined ? "" : ` There is a ${meant.kind} ${meant.name}.`}`,
            },
          ],
        },
      ];
    }),
};

export const autoscalerCauses: readonly Cause[] = [blind, needsRequests, atMaximum, unable, targetMissing];

/** The metric that is furthest above its target; null where all are within the autoscaler's tolerance of 10 %. */
function loadOf(autoscaler: KubeObject) {
  const loads = listAt(autoscaler, "spec", "metrics").flatMap((metric, index) => {
    const type = textAt(metric, "type");
    const part = `${type.charAt(0).toLowerCase()}${type.slice(1)}`;
    const target = mapAt(metric, part, "target");
    const current = mapAt(autoscaler, "status", "currentMetrics", index, part, "current");
    const field = ["averageUtilization", "averageValue", "value"].find((one) => one in target && one in current);
    if (field === undefined) return [];
    const [now, wanted] = [amount(current[field]), amount(target[field])];
    const name = textAt(metric, part, "name") || textAt(metric, part, "metric", "name") || part;
    const unit = field === "averageUtilization" ? " %" : "";
    if (wanted <= 0 || now / wanted <= 1.1) return [];
    return [{ name, ratio: now / wanted, current: `${current[field]}${unit}`, target: `${target[field]}${unit}` }];
  });
  return loads.toSorted((a, b) => b.ratio - a.ratio)[0] ?? null;
}

const amount = (value: unknown): number => (typeof value === "number" ? value : (quantity(String(value)) ?? 0));
