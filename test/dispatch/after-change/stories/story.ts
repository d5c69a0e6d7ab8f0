// Types for a story: a change to the Deployment `web`, and what befalls it. Times are in seconds from the write.

export interface Story {
  readonly name: string;
  /** Nothing reassuring may ever stand on its card. */
  readonly isBad?: true;
  /** `kept`: nobody is troubled. `told`: the requester is mentioned, and nothing is undone. */
  readonly ends: "kept" | "told" | "undone";
  /** The last line on the card, or the reason of the undo. */
  readonly says: RegExp;
  /** It is told, or undone, by then. */
  readonly by?: number;
  /** When the requester first hears that no pod is ready, at the latest. */
  readonly outageToldBy?: number;
  /** Two by default. */
  readonly replicas?: number;
  /** The change is a scale to so many. By default it is a new image. */
  readonly scaleTo?: number;
  readonly recreate?: true;
  /** The pods that run before the change, by their number. */
  readonly old?: (pod: number) => Fate;
  /** The pods that come with the change or later, by their number. */
  readonly fresh?: (pod: number) => Fate;
  /** The one pod of another Deployment, `cart`. */
  readonly neighbour?: Fate;
  readonly hasWatchGap?: true;
  readonly scaling?: Scaling;
  /** What the watches see besides the change. `web` uses the ConfigMap `settings`, and calls `db`. */
  readonly writes?: readonly { at: number; kind: string; name: string; what: string; from?: string; to?: string }[];
  readonly metrics?: Metrics;
}

export interface Fate {
  /** How long before the change an old pod began. 20 minutes by default. */
  readonly age?: number;
  /** Five by default. */
  readonly readyAfter?: number;
  /** How long each run lasts before it ends. The run after the last one goes on. */
  readonly runs?: readonly number[];
  /** `Error` by default. `Unknown` is a node's restart, which ends the sidecar too. */
  readonly endsBy?: "OOMKilled" | "Unknown" | "Completed";
  /** From then on each run ends at once, until the second time. */
  readonly crashesBetween?: readonly [number, number];
  readonly isUnready?: (at: number) => boolean;
  readonly waits?: { readonly reason: string; readonly message?: string; readonly for?: number };
  readonly hasNoNode?: true;
  readonly node?: string;
  readonly nodeDiesAt?: number;
  readonly evicted?: { readonly after: number; readonly by: "own limit" | "node" };
}

/** Somebody, or something, sets the replicas. */
export interface Scaling {
  readonly at: number;
  readonly to: number;
  readonly by: "hpa" | "keda" | "kubectl";
  /** Whether a field manager owns the replicas, so that Kubernetes names the writer. */
  readonly isOwned: boolean;
}

/** Requests a second, by status. */
export type Answers = Readonly<Record<number, number>>;

export interface Metrics {
  /** Of the whole workload, if all of its pods were of that revision. */
  readonly web: (at: number, revision: "old" | "new") => Answers;
  readonly cart?: (at: number) => Answers;
  /** A workload in another namespace. */
  readonly mail?: (at: number) => Answers;
  /** In seconds. */
  readonly takes?: (revision: "old" | "new") => number;
  /** 15 by default. */
  readonly scrapeEvery?: number;
  /** One series for all pods, so that old and new can't be told apart. */
  readonly isPooled?: true;
}

export const failing = (share: number, perSecond = 100, status = 503): Answers => ({
  200: perSecond * (1 - share),
  [status]: perSecond * share,
});

export const always = (seconds: number): readonly number[] => Array.from({ length: 60 }, () => seconds);
export const between = (at: number, from: number, until = Number.POSITIVE_INFINITY): boolean =>
  at >= from && at < until;
export const never = Number.POSITIVE_INFINITY;
