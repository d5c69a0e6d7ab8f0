// Types for following the objects of one resource in a cluster as they change.
import type { KubeObject } from "../kube/kube.ts";

export type ObjectEvent =
  /** `object` has at least `metadata`. Pods, nodes, workloads and Rollouts are whole. */
  | { readonly type: "put" | "removed"; readonly object: KubeObject }
  /** A list has ended, at the start or after a lost watch. Deletions before it may have been missed. */
  | { readonly type: "listed" }
  /** No more events come until `listed`: the cluster lacks the kind, or the bot may not watch it. */
  | { readonly type: "unavailable"; readonly reason: "no-kind" | "forbidden" };

/** Called for every change, so it must be cheap. It must not throw, and must not keep the object. */
export type ObjectListener = (event: ObjectEvent) => void;

export interface SubscribeOptions {
  readonly signal: AbortSignal;
  /** Begins with a `put` for each existing object. This needs a separate watch for the objects' metadata. */
  readonly withExisting?: true;
}
