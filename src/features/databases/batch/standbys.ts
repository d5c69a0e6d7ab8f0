// Holds the next batch back while a standby lags.

import type { Clock } from "../../../core/ports/clock.ts";
import type { DatabaseBatches, StandbyLag } from "../../../core/sql/database-batches.ts";
import { formatDuration } from "../../../core/time/duration.ts";

/** Each look opens a connection. */
const intervalMs = 2_000;

interface Pacing {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Zero: it never waits. */
  readonly maxLagMs: number;
  readonly read: DatabaseBatches["readStandbys"];
}

export interface StandbyWait {
  /** Resolves when no standby lags, or when the signal aborts. */
  wait(onWait: (why: string) => void): Promise<void>;
  /** Whether a batch has run without a look at the lag. */
  wasBlind(): boolean;
}

export function createStandbyWait({ clock, signal, maxLagMs, read }: Pacing): StandbyWait {
  let nextAt = maxLagMs === 0 ? Infinity : 0;
  let wasBlind = false;
  return {
    wasBlind: () => wasBlind,
    async wait(onWait) {
      if (clock.now() < nextAt) return;
      const first = await read(signal);
      wasBlind ||= first === null && !signal.aborted;
      let why = findLag(first ?? [], maxLagMs);
      while (why !== null && !signal.aborted) {
        onWait(why);
        await clock.wait(intervalMs, signal);
        const standbys = await read(signal);
        why =
          standbys === null ? "Waiting: a standby lagged, and the bot can't see it now." : findLag(standbys, maxLagMs);
      }
      nextAt = clock.now() + intervalMs;
    },
  };
}

/** A standby that hangs reports no new lag in time, and only falls behind in bytes. */
const maxBehindBytes = 2 ** 30;

/** The lag in time stays for a while after a standby has caught up. */
function findLag(standbys: readonly StandbyLag[], maxLagMs: number): string | null {
  const lagMs = Math.max(...standbys.filter(({ behindBytes }) => behindBytes > 0).map((one) => one.lagMs));
  if (lagMs > maxLagMs) return `Waiting for a standby that is more than ${formatDuration(maxLagMs)} behind.`;
  const isFar = standbys.some(({ behindBytes }) => behindBytes > maxBehindBytes);
  return isFar ? "Waiting for a standby that is more than 1 GiB behind." : null;
}
