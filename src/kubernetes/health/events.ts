// Reads Kubernetes events, and defines what is known about pods apart from their own status.
import { numberAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { momentAt } from "./times.ts";

export interface PodContext {
  /** The time of the judgement, in ms. */
  readonly at: number;
  /** Kubernetes events about it, newest first. */
  events(object: { readonly kind: string; readonly namespace: string; readonly name: string }): readonly KubeObject[];
  /** The last lines of a container; "" where none were read. */
  log(pod: KubeObject, container: string): string;
}

export const objectEvents = (context: PodContext, pod: KubeObject): readonly KubeObject[] =>
  context.events({
    kind: "Pod",
    namespace: textAt(pod, "metadata", "namespace"),
    name: textAt(pod, "metadata", "name"),
  });

/** kubectl's order: the series' last, then lastTimestamp, then eventTime. */
export const lastSeen = (event: KubeObject): number =>
  momentAt(event, "series", "lastObservedTime") ??
  momentAt(event, "lastTimestamp") ??
  momentAt(event, "eventTime") ??
  momentAt(event, "metadata", "creationTimestamp") ??
  0;

export const firstSeen = (event: KubeObject): number =>
  momentAt(event, "firstTimestamp") ?? momentAt(event, "eventTime") ?? lastSeen(event);

export const timesSeen = (event: KubeObject): number => numberAt(event, numberAt(event, 1, "count"), "series", "count");
