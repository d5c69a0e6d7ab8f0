// What stands in for an outside system in the demo and in tests: answers to calls, as its documentation has them.

export interface StandInCall {
  readonly method: string;
  /** Decoded. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly body: unknown;
  /** The time of the call. Default: the machine's. */
  readonly nowMs?: number;
  /** When the sample cluster's checkout was broken, `untilMs` null: it still is. Absent where there is no such cluster. */
  readonly trouble?: {
    readonly fromMs: number;
    readonly untilMs: number | null;
    /** How much of the sample gallery's traffic goes to its new version. */
    readonly galleryPercent?: number;
    /** How many workers of the sample query cluster are ready. */
    readonly queryWorkers?: number;
  };
}

export interface StandInAnswer {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  /** Sent as JSON. */
  readonly body?: unknown;
  /** Sent as it is, in place of it. */
  readonly text?: string;
}

export interface StandIn<Settings = undefined> {
  /** Whoever serves it sees to TLS and to the credential. */
  readonly answer: (call: StandInCall) => StandInAnswer;
  /** That fit what it holds. */
  readonly settings: Settings;
}
