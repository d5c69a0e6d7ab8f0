// Combines the pods' status, their events and the watch caches into the history of a workload's pods.
import { textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import type { PodPast } from "../../core/kube/pod-past.ts";
import { podNamePattern } from "../pod-names.ts";
import { isWanted } from "./containers.ts";
import { firstSeen, objectEvents, type PodContext } from "./events.ts";
import { isOverOwnLimit, toPodPast } from "./pod-past.ts";
import { inferredLosses } from "./probe-history.ts";
import { flapping } from "./repetition.ts";
import type { HealthFacts } from "./symptom.ts";

export const podIn = (event: KubeObject): string => textAt(event, "involvedObject", "name");

/** A pod loses its readiness only after several probes have failed. */
const probesBeforeLossMs = 60_000;

export function podPasts(facts: HealthFacts, context: PodContext): readonly PodPast[] {
  const { workload, pods, events, watched = [] } = facts;
  const [kind, name] = [textAt(workload, "kind"), textAt(workload, "metadata", "name")];
  const namespace = textAt(workload, "metadata", "namespace");
  const seen = watched.filter(
    (one) =>
      one.namespace === namespace && (one.workload === `${kind}/${name}` || (kind === "Pod" && one.pod === name)),
  );
  const losses = new Map(seen.filter(({ eviction }) => eviction === null).map((one) => [one.pod, one.unreadyAt]));
  const read = pods.map((pod): PodPast => {
    const past = toPodPast(pod, objectEvents(context, pod));
    if (!isWanted(pod)) return past;
    const known = losses.get(past.pod) ?? [];
    const inferred = known.length >= flapping.times ? [] : inferredLosses(context, pod);
    // Events are a guess, so they count only for the time before the first loss that was seen.
    const isEarlier = (inferred[0] ?? Number.POSITIVE_INFINITY) < (known[0] ?? facts.now) - probesBeforeLossMs;
    return { ...past, unreadyAt: isEarlier ? inferred : known };
  });
  // StatefulSets and DaemonSets delete an evicted pod at once, so only its event or the watch knows of it.
  const isOwn = (pod: string): boolean => new RegExp(`^${podNamePattern({ kind: { kind }, name })}$`).test(pod);
  const evictions = events
    .filter(
      (event) => textAt(event, "reason") === "Evicted" && textAt(event, "type") === "Warning" && isOwn(podIn(event)),
    )
    .map((event): PodPast => {
      const eviction = { at: firstSeen(event), ranMs: 0, isOverOwnLimit: isOverOwnLimit(textAt(event, "message")) };
      return {
        namespace,
        pod: podIn(event),
        workload: `${kind}/${name}`,
        revision: "",
        restarted: [],
        eviction,
        unreadyAt: [],
      };
    });
  const gone = [...seen.filter(({ eviction }) => eviction !== null), ...evictions];
  for (const one of gone) if (!read.some((other) => isSameEviction(one, other))) read.push(one);
  return read;
}

/** The kubelet writes the event first, and the status when the pod's grace period is over. */
const sameEvictionMs = 45_000;

/** Only the pods of a StatefulSet come back under their name. */
const isSameEviction = (a: PodPast, b: PodPast): boolean =>
  a.pod === b.pod &&
  a.eviction !== null &&
  b.eviction !== null &&
  (!a.workload.startsWith("StatefulSet/") || Math.abs(a.eviction.at - b.eviction.at) < sameEvictionMs);
