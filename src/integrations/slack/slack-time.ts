// Compares the machine's clock with the `Date` header of Slack's answers.
import type { FetchFunction } from "@slack/web-api";
import type { Clock } from "../../core/ports/clock.ts";

export interface SlackTime {
  /** How far the machine's clock was ahead at Slack's last answer; negative if behind. 0 if they agree, or nothing is known. */
  aheadMs(): number;
  /** The listener is called after each comparison, and must not throw. */
  listen(listener: () => void): void;
  /** Returns a `fetch` whose answers are compared. */
  watch(fetch: FetchFunction): FetchFunction;
}

/** The same limit as for a clock that jumps, and as in `doctor`. */
const maxSkewMs = 5_000;
/** The header has whole seconds: RFC 9110, section 5.6.7. */
const resolutionMs = 1_000;

export function makeSlackTime(machineClock: Pick<Clock, "now">): SlackTime {
  const listeners: (() => void)[] = [];
  let aheadMs = 0;

  /** Slack wrote the header at some time between the call and its answer. */
  function compare(date: number, sentAt: number, answeredAt: number): void {
    const atLeastMs = sentAt - (date + resolutionMs);
    const atMostMs = answeredAt - date;
    // A slow answer proves no difference, and disproves none.
    if (atMostMs - atLeastMs > maxSkewMs) return;

    const differs = atLeastMs > maxSkewMs || atMostMs < -maxSkewMs;
    aheadMs = differs ? Math.round((atLeastMs + atMostMs) / 2) : 0;
    for (const listener of listeners) listener();
  }

  return {
    aheadMs: () => aheadMs,
    listen: (listener) => void listeners.push(listener),
    watch: (fetch) => async (url, init) => {
      const sentAt = machineClock.now();
      const response = await fetch(url, init);
      const date = Date.parse(response.headers.get("date") ?? "");
      // An error page may be a proxy's, with the proxy's time.
      if (response.ok && !Number.isNaN(date)) compare(date, sentAt, machineClock.now());
      return response;
    },
  };
}
