// Makes the signal that ends a call at its deadline.

/** `AbortSignal.timeout(0)` aborts only with a timer, and a quick call can be sent before that. */
export const deadlineSignal = (deadlineMs: number): AbortSignal =>
  deadlineMs > 0
    ? AbortSignal.timeout(deadlineMs)
    : AbortSignal.abort(new DOMException("No time is left.", "TimeoutError"));
