// Time, as handed in: nothing else reads a clock.

export interface Clock {
  /** Milliseconds since the epoch. */
  now(): number;
  /** Resolves after at least `ms`, or at once when the signal aborts; never rejects. */
  wait(ms: number, signal?: AbortSignal): Promise<void>;
}

/** What a machine offers: a time of day, which may be set, and two that only ever go on. */
export interface MachineClock extends Clock {
  /** In ms, since some moment; stands still while the machine is suspended. */
  monotonic(): number;
  /** In ms, since the machine's start; goes on while it is suspended, in steps of some hundredths of a second. */
  uptime(): number;
}
