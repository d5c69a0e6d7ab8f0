// The port for reading the time and waiting. Nothing else reads a clock.

export interface Clock {
  /** Milliseconds since the epoch. */
  now(): number;
  /** Resolves after at least `ms`, or at once when the signal aborts; never rejects. */
  wait(ms: number, signal?: AbortSignal): Promise<void>;
}

/** A machine's clocks: the wall time, which can be set, and two that only move forward. */
export interface MachineClock extends Clock {
  /** In ms since an arbitrary moment. It stops while the machine is suspended. */
  monotonic(): number;
  /** In ms since the machine started, in steps of a few hundredths of a second. It continues while the machine is suspended. */
  uptime(): number;
}
