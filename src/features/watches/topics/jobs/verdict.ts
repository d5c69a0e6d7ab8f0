// Judges the runs of a series together with what its notice has stored, since failed runs get deleted.
import { dayMs } from "../../../../core/time/duration.ts";
import { nextDue } from "./late.ts";
import type { Run, Series } from "./series.ts";

/** The newest thing that went wrong. */
export type Failure = {
  readonly kind: "failed" | "waiting" | "missed" | "blocked" | "trouble";
  /** Its position among the runs. Only a later success ends the failure. */
  readonly order: string;
  readonly at: number;
  /** The name of the run; "" if there is none. */
  readonly run: string;
  readonly says: string;
};

/** The failures since the last success. */
export type Streak = {
  readonly since: number;
  readonly last: Failure;
  /** How many runs failed, and the order of the newest. */
  readonly failed: number;
  readonly countedUntil: string;
};

export interface Verdict {
  /** null if nothing is wrong. */
  readonly streak: Streak | null;
  /** When the verdict may change even if no object changes. */
  readonly againAt: number | null;
}

/** Kubernetes counts in seconds, so the end and the name break ties. */
const orderKey = (startedAt: number, endedAt: number | null = null, name = ""): string =>
  `${[startedAt, endedAt ?? 0].map((ms) => String(ms).padStart(15, "0")).join(" ")} ${name}`;
const runOrder = ({ startedAt, endedAt, name }: Run): string => orderKey(startedAt, endedAt, name);

const newest = (orders: readonly string[]): string => orders.reduce((a, b) => (b > a ? b : a), "");

export interface KnownHistory {
  /** The streak of its open notice. */
  readonly streak: Streak | null;
  /** Failures up to this order are over, even if the successful run is deleted before the failed ones. */
  readonly overUntil: string;
  /** The runs that have waited too long. */
  readonly stuck: readonly Run[];
}

export function judgeSeries(
  series: Series,
  { streak: previous, overUntil, stuck }: KnownHistory,
  now: number,
): Verdict {
  const successOrder = newest([lastSuccessOrder(series), overUntil]);
  const ongoingStreak = previous !== null && previous.last.order > successOrder ? previous : null;
  const countedUntil = ongoingStreak?.countedUntil ?? "";
  const isReportable = ({ endedAt }: Run) =>
    !series.isUnscheduled || ongoingStreak !== null || now - (endedAt ?? now) < dayMs;
  const failed = series.runs.filter(
    (run) => run.outcome === "failed" && runOrder(run) > successOrder && isReportable(run),
  );
  const dueStarts = series.timetables.flatMap((timetable) => nextDue(timetable, series.runs) ?? []);
  const failures: readonly Failure[] = [
    ...(ongoingStreak === null ? [] : [ongoingStreak.last]),
    ...dueStarts.flatMap(({ at, lateAt, blockedBy }): Failure | [] => {
      if (lateAt > now) return [];
      if (blockedBy === null) return { kind: "missed", order: orderKey(at), at, run: "", says: "" };
      return { ...runFailure(blockedBy, "blocked"), at };
    }),
    ...stuck.map((run) => runFailure(run, "waiting")),
    ...failed.map((run) => runFailure(run, "failed")),
  ].filter(({ order }) => order > successOrder);
  const lateAts = dueStarts.map(({ lateAt }) => lateAt).filter((lateAt) => lateAt > now);
  const againAt = lateAts.length === 0 ? null : Math.min(...lateAts);
  const newestOrder = newest(failures.map(({ order }) => order));
  const last = failures.findLast(({ order }) => order === newestOrder) ?? seriesFailure(series, previous, now);
  if (last === null) return { streak: null, againAt };
  const uncounted = failed.map(runOrder).filter((order) => order > countedUntil);
  return {
    againAt,
    streak: {
      since: previous?.since ?? Math.min(last.at, ...failures.map(({ at }) => at)),
      last,
      failed: (ongoingStreak?.failed ?? 0) + uncounted.length,
      countedUntil: newest([countedUntil, ...uncounted]),
    },
  };
}

function lastSuccessOrder({ runs, succeededAt }: Series): string {
  const succeeded = runs.filter(({ outcome }) => outcome === "succeeded");
  // The status has only the end time. If the run still exists, its start shows better whether it came after a failure.
  const isListed = succeededAt === 0 || succeeded.some(({ endedAt }) => endedAt === succeededAt);
  return newest([...succeeded.map(runOrder), isListed ? "" : orderKey(succeededAt, succeededAt)]);
}

function runFailure(run: Run, kind: Failure["kind"]): Failure {
  return { kind, order: runOrder(run), at: run.endedAt ?? run.startedAt, run: run.name, says: run.message };
}

/** This failure has no order, so it ends when the problem does, without a successful run. */
function seriesFailure({ trouble }: Series, previous: Streak | null, now: number): Failure | null {
  return trouble === null ? null : { kind: "trouble", order: "", at: previous?.since ?? now, run: "", says: trouble };
}
