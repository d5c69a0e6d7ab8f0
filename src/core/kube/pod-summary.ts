// The little that the watch cache knows of each pod.

export interface PodSummary {
  readonly phase: string;
  readonly ready: boolean;
  readonly restarts: number;
  /** When a container last restarted, in seconds since the epoch; 0 if none did. */
  readonly restartedSeconds: number;
  /** One of its containers has no readiness probe. */
  readonly lacksProbe?: boolean;
  /** "" when nothing is wrong. */
  readonly reason: string;
}
