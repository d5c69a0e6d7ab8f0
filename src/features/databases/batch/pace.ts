// What happens between batches: progress on the card, the wait for standbys, and the time limit of all of them.

import type { Database } from "../../../core/ports/databases.ts";
import type { Batches } from "../../../core/sql/batches.ts";
import { formatDuration } from "../../../core/time/duration.ts";
import { cardProgress } from "../progress.ts";
import type { Write } from "../write/run.ts";
import { toProgress } from "./render.ts";
import { createStandbyWait } from "./standbys.ts";

const defaultMaxLagMs = 10_000;
const blind =
  "Batches ran while the bot could not see the lag of standbys. That needs a monitor login with pg_monitor.";

export interface Pace {
  /** No further batch may commit. Its reason is a sentence. */
  readonly signal: AbortSignal;
  beforeBatch(done: Batches | null): Promise<void>;
  /** For the card. */
  notes(): readonly string[];
  end(): void;
}

export function startPace({ deps, request, sql, watch }: Write, { entry, batches }: Database): Pace {
  const { clock } = deps;
  const limit = new AbortController();
  const signal = AbortSignal.any([watch.mustStop, limit.signal]);
  const endsAt = (request.execution?.startedAt ?? 0) + sql.timeoutMs;
  const end = () => limit.abort(`Its time limit of ${formatDuration(sql.timeoutMs)} is over.`);
  void clock.wait(Math.max(0, endsAt - clock.now()), signal).then(end);
  const show = cardProgress(deps, request);
  const maxLagMs = entry.limits.long?.maxLagMs ?? defaultMaxLagMs;
  const standbys = createStandbyWait({ clock, signal, maxLagMs, read: batches.readStandbys });
  const notes = () => (standbys.wasBlind() ? [blind] : []);
  return {
    signal,
    notes,
    end,
    async beforeBatch(done) {
      await standbys.wait((why) => show(toProgress(sql, done, [why])));
      if (clock.now() >= endsAt) end();
      else if (done !== null) show(toProgress(sql, done, notes()));
    },
  };
}
