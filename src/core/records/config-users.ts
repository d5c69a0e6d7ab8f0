// Types for the users of a changed ConfigMap, and for how each of them gets the new values.

import type { ObjectRef } from "../kube/kube.ts";

export type UserEffect =
  /** The bot restarts it. */
  | "restart"
  /** The upgrade or the commit changes its pod template, by a checksum or by the ConfigMap's new name. */
  | "owner"
  /** Reloader restarts it. */
  | "reloader"
  /** Reloader starts a run of the CronJob, or creates the Job again. */
  | "reloader-run"
  /** The kubelet refreshes its files, and nothing restarts it. */
  | "files"
  /** Its next run gets the values. */
  | "next-run"
  /** It keeps the old values, as the command asks, or until it ends by itself. */
  | "keeps"
  /** It keeps the old values, and a restart would not help or is not possible. */
  | "blocked";

export interface ConfigUser {
  readonly object: ObjectRef;
  readonly effect: UserEffect;
  /** For a pod that stands for all pods of a controller: that controller. The digest covers it in place of the pod. */
  readonly controller?: string;
  /** For a Rollout: the Deployment that holds its pod template. */
  readonly holder?: ObjectRef;
  /** For a Rollout: the hash that it had at the request. It is outside the digest. */
  readonly hash?: string;
}

/** The changed keys of a ConfigMap or a Secret. */
export interface ConfigValues {
  /** A generated ConfigMap has its new name here. */
  readonly object: ObjectRef;
  readonly keys: readonly string[];
  /** A digest of the values of these keys. For a Secret, it is of their tags. */
  readonly values: string;
}

/** The ConfigMap has the values, and its users run with them. Whoever watches this goal also sends its restarts. */
export interface ConfigGoal extends ConfigValues {
  readonly kind: "config";
  /** A manifest may change several. */
  readonly others?: readonly ConfigValues[];
  readonly users: readonly ConfigUser[];
}

/** A restart by the bot. It is stored before it is sent. */
export interface SentRestart {
  readonly object: string;
  /** The workload's time of restart before the call. As long as it still has that one, the call has not landed. */
  readonly from: string;
  readonly isDone: boolean;
}
