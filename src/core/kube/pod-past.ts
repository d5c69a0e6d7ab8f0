// Types for what has happened to a pod: its restarts, its eviction, and the times at which it stopped being ready.

/** A pod's history. It is small, so that the watch caches can keep it after the pod has gone. Times are in ms. */
export interface PodHistory {
  readonly namespace: string;
  readonly pod: string;
  /** Its workload, such as `Deployment/checkout`, or "" if it has no controller. */
  readonly workload: string;
  /** The hash of its template, from its labels; "" if unknown. */
  readonly revision: string;
  /** Containers that ended and are running again. */
  readonly restarted: readonly RestartedContainer[];
  readonly eviction: Eviction | null;
  /** When it stopped being ready while its containers kept running; the oldest first. */
  readonly unreadyAt: readonly number[];
}

export interface RestartedContainer {
  readonly name: string;
  readonly restarts: number;
  /** When the kubelet accepted the pod. */
  readonly podStart: number | null;
  readonly runsSince: number | null;
  readonly lastEnd: PodEnding;
}

export interface PodEnding {
  readonly reason: string;
  readonly exitCode: number;
  readonly message: string;
  readonly startedAt: number | null;
  readonly finishedAt: number | null;
}

export interface Eviction {
  readonly at: number;
  /** How long the pod had run; 0 if unknown. */
  readonly ranMs: number;
  /** The pod wrote more than its own disk limit allows. Otherwise its node ran short of a resource. */
  readonly isOverOwnLimit: boolean;
}
