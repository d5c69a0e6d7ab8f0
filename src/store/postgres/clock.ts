// Follows the PostgreSQL server's clock: measures it periodically and extrapolates with a monotonic clock.
import type { Pool } from "pg";
import type { Clock } from "../../core/ports/clock.ts";
import type { Log } from "../../core/ports/log.ts";
import { sendOne } from "./send.ts";

/** This machine's clocks: its time of day, which may be wrong, and a monotonic one. */
export interface LocalClock extends Clock {
  /** Milliseconds since some moment; setting the time of day does not move it. */
  monotonic(): number;
}

export interface DatabaseClock extends Clock {
  /** How much later the machine's own time of day is than the database's. */
  skewMs(): number;
  close(): Promise<void>;
}

const everyMs = 10_000;
/** A measurement that took longer is too imprecise. */
const maxRoundTripMs = 1_000;

export interface Measurement {
  readonly database: number;
  readonly at: number;
}

/** Dates the database's time to the middle of the round trip, give or take half of it. */
export async function measure(
  readTime: () => Promise<number>,
  local: Pick<LocalClock, "monotonic">,
): Promise<Measurement | null> {
  const sentAt = local.monotonic();
  const database = await readTime();
  const answeredAt = local.monotonic();
  return answeredAt - sentAt > maxRoundTripMs ? null : { database, at: (sentAt + answeredAt) / 2 };
}

export function databaseTimeReader(pool: Pool): () => Promise<number> {
  const sql = "SELECT CAST(extract(epoch FROM clock_timestamp()) * 1000 AS BIGINT) AS now";
  return async () => {
    const client = await pool.connect();
    try {
      const { rows } = await sendOne(client, { sql, params: [] });
      client.release();
      return Number(rows[0]?.now);
    } catch (error) {
      client.release(true);
      throw error;
    }
  };
}

/** Throws if the database's time can't be measured in three tries. */
export async function startClock(readTime: () => Promise<number>, local: LocalClock, log: Log): Promise<DatabaseClock> {
  let latest = await measureFirst(readTime, local);
  const stopping = new AbortController();
  const now = (): number => Math.round(latest.database + (local.monotonic() - latest.at));
  const run = async (): Promise<void> => {
    while (!stopping.signal.aborted) {
      await local.wait(everyMs, stopping.signal);
      if (stopping.signal.aborted) return;
      // Other code reports a database that is down. The last measurement stays in use meanwhile.
      const measured = await measure(readTime, local).catch(() => null);
      if (measured === null) continue;
      const jumpMs = measured.database - (latest.database + (measured.at - latest.at));
      if (Math.abs(jumpMs) > maxRoundTripMs)
        log.warn("the database's clock has jumped", { jumpMs: Math.round(jumpMs) });
      latest = measured;
    }
  };
  const running = run();
  return {
    now,
    wait: (ms, signal) => local.wait(ms, signal),
    skewMs: () => local.now() - now(),
    close: () => {
      stopping.abort();
      return running;
    },
  };
}

async function measureFirst(readTime: () => Promise<number>, local: LocalClock): Promise<Measurement> {
  for (let tries = 0; tries < 3; tries += 1) {
    const measured = await measure(readTime, local);
    if (measured !== null) return measured;
  }
  throw new Error("the database takes longer than a second to answer: check the network to it");
}
