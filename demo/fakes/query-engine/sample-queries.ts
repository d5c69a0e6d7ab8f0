// The sample load of the fake query engine: twelve queries that never finish, of which each worker runs two.
import { minuteMs } from "../../../src/core/time/duration.ts";

export interface Sample {
  readonly id: string;
  readonly user: string;
  readonly sql: string;
  readonly createdAt: number;
  startedAt: number | null;
  /** An error's name, or FINISHED. */
  end: { readonly at: number; readonly how: string } | null;
}

const perWorker = 2;

const report = (day: number): readonly [string, string, number] => [
  "dashboards",
  `SELECT region, sum(total) FROM lake.shop.orders WHERE day >= DATE '2026-01-0${day}' GROUP BY region`,
  10 - day,
];

/** User, text, and minutes since it was submitted. */
const submitted: readonly (readonly [string, string, number])[] = [
  ["dev", "SELECT * FROM lake.shop.orders o CROSS JOIN lake.shop.clicks c WHERE o.email = 'kim@example.com'", 47],
  ["etl", "INSERT INTO lake.marts.revenue SELECT day, sum(total) FROM lake.shop.orders GROUP BY day", 21],
  ["chloe", "-- refund for Kim Miller\nSELECT * FROM lake.shop.payments WHERE card = 4111111111111111", 12],
  ...[1, 2, 3, 4, 5, 6, 7, 8, 9].map(report),
];

export function sampleQueries(now: number): Sample[] {
  return submitted.map(([user, sql, minutes], index) => {
    const createdAt = now - minutes * minuteMs;
    return { id: idOf(index), user, sql, createdAt, startedAt: index < 2 * perWorker ? createdAt : null, end: null };
  });
}

const idOf = (index: number): string => `20260105_013000_${String(index + 1).padStart(5, "0")}_k7m2q`;

/** Queued queries start where there is room. Those whose worker is gone fail, and their clients submit them again. */
export function runOn(queries: Sample[], workers: number, now: number): void {
  const active = queries.filter(({ end }) => end === null);
  for (const [place, query] of active.entries()) {
    if (place < workers * perWorker) query.startedAt ??= now;
    else if (query.startedAt !== null) {
      queries.push({ ...query, id: idOf(queries.length), createdAt: now, startedAt: null });
      query.end = { at: now, how: "REMOTE_HOST_GONE" };
    }
  }
}
