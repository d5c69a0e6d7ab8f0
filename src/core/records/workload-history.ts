// Types for the history of a workload: the writes that affect it, its health, and what the bot still owes it.

import type { RequestId } from "../ids.ts";
import type { Digest } from "../json/digest.ts";
import type { ServedRequests } from "../ports/gauge.ts";
import type { ChangedObject } from "../ports/recent-changes.ts";
import type { TimedEdit } from "./timed-edit.ts";

/** It holds names, paths and times, and no value of any field but the number of replicas. */
export interface WorkloadRecord {
  /** The workload's full name. */
  readonly id: string;
  /** Oldest first. */
  readonly writes: readonly Write[];
  /** Writes up to then had to make room. */
  readonly droppedUntil?: number;
  readonly related?: RelatedObjects;
  readonly lastGood?: GoodLevel;
  /** The harm that has not been seen to end. */
  readonly harms: readonly HarmOnset[];
}

export interface History extends WorkloadRecord {
  /** The returns that reach the workload. An armed undo is kept with its request. */
  readonly owed: readonly TimedEdit[];
}

export interface RelatedObjects {
  readonly readAt: number;
  /** Its ConfigMaps, Secrets and NetworkPolicies, and the Services and workloads that it calls. */
  readonly objects: readonly ChangedObject[];
}

export interface Write {
  readonly at: number;
  /** For a write from outside, `at` is when a watch reported it. This is its second by the cluster's clock, if known. */
  readonly writtenAt?: number;
  /** When its request ended, or null. For a write from outside, the same as `at`. */
  readonly endedAt: number | null;
  readonly object: ChangedObject;
  /** The paths that it is known to have written, such as `spec.template.spec.containers[app].image`. */
  readonly fields: readonly string[];
  /**
   * How it reaches the workload. `template`: by new pods. `at-start`: perhaps only when a pod starts, as a ConfigMap
   * does. `at-once`: as a scale does. `none`: it can do no harm, as a pause.
   */
  readonly effect: "template" | "at-start" | "at-once" | "none";
  /** It is known to have raised the number of replicas. */
  readonly addsReplicas?: true;
  /** The workload as the write left it. A difference from this shows a write that no watch has reported. */
  readonly left?: { readonly spec: Digest; readonly replicas?: number };
  /** Absent for a write from outside. */
  readonly request?: WriteRequest;
  /** The field manager of a write from outside, or null. Absent if only a difference showed the write. */
  readonly manager?: string | null;
  /** The request that the object named after a write by the bot's own field manager. */
  readonly markedBy?: string;
  /** What identifies a reported write, if anything does. See `kubernetes/write-stamps.ts`. */
  readonly stamps?: readonly string[];
}

/** What the API server returned for a request's write to one object. */
export interface Receipt {
  readonly object: ChangedObject;
  readonly stamps: readonly string[];
  /** They cover each call that the request sent to the object. That is known of an `apply` that was answered. */
  readonly isComplete: boolean;
}

export interface WriteRequest {
  readonly id: RequestId;
  readonly isDone: boolean;
  /** Helm, a GitOps controller or Reloader writes for it. */
  readonly isIndirect: boolean;
  /** It writes under the field manager of kubectl. */
  readonly isApply?: true;
  readonly receipts?: readonly Receipt[];
  /** The names of the objects that it reaches. Absent if they are many or not known, as for a sync. */
  readonly names?: readonly string[];
  /** Its return was still owed when it was last read. */
  readonly hasReturn: boolean;
  /** The request whose return or automatic undo it is. */
  readonly reverts?: RequestId;
  /** The workload had no known trouble that this request may have been meant to fix. */
  readonly wasWell: boolean;
  /** When the youngest of the pods from before it was created. */
  readonly lastPodAt?: number;
}

export interface GoodLevel {
  readonly at: number;
  readonly requests?: ServedRequests;
}

/** The harm began between `from` and `by`. */
export interface HarmOnset {
  readonly kind: "pods" | "errors";
  readonly from: number;
  readonly by: number;
  /** When the oldest of the failing pods was created. */
  readonly podAt?: number;
  /** The pods can't pull their image. */
  readonly isImage?: true;
  /** When a check last saw it, to the half minute. */
  readonly seenAt: number;
}

/** The name by which the store finds the requests that reach a workload through another object. */
export const reachKey = (workload: string): string => `reaches ${workload}`;
