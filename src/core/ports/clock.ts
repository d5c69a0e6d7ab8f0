// The port for reading the time and waiting. Nothing else reads a clock.

export interface Clock {
  /** Milliseconds since the epoch. */
  now(): number;
  /** Resolves after at least `ms`, or at once when the signal aborts; never rejects. */
  wait(ms: number, signal?: AbortSignal): Promise<void>;
}

/** A machine's clocks: the wall time, which can be set, and two that only move forward. */
export interface MachineClock extends Clock {
  /** In ms, since some moment; stands still while the machine is suspended. */
  monotonic(): number;
  /** In ms, since the machine's start; goes on while it is suspended, in steps of some hundredths of a second. */
  uptime(): number;
}
