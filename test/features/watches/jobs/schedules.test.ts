// Tests when a schedule counts as late, and what a series of runs amounts to.
import assert from "node:assert/strict";
import { test } from "node:test";
import { backupSeries, includesNamespace } from "../../../../src/features/watches/topics/jobs/backup-series.ts";
import { jobSeries } from "../../../../src/features/watches/topics/jobs/job-series.ts";
import { sparkSeries } from "../../../../src/features/watches/topics/jobs/spark-series.ts";
import { judgeSeries } from "../../../../src/features/watches/topics/jobs/verdict.ts";
import { nextStartIn } from "../../../../src/kubernetes/cron-in-zone.ts";

/** `05:00` is on Monday, 2 March 2026, in UTC. */
const iso = (time: string) => (time.includes("T") ? `${time}:00Z` : `2026-03-02T${time}:00Z`);
const ms = (time: string) => Date.parse(iso(time));

function live(kind: string, name: string, { metadata = {}, ...rest }, group = "batch") {
  const ref = {
    cluster: "c",
    kind: { kind, group, resource: `${kind.toLowerCase()}s` },
    namespace: "shop",
    name,
    uid: name,
  };
  return { ref, object: { kind, metadata: { name, creationTimestamp: "2026-01-01T00:00:00Z", ...metadata }, ...rest } };
}

const cron = (spec: object, last = "03:00", { status = {}, metadata = {} } = {}) =>
  live("CronJob", "load", {
    metadata,
    spec: { schedule: "0 * * * *", ...spec },
    status: { lastScheduleTime: iso(last), ...status },
  });

function job(start: string, end?: string, type = "Complete") {
  const metadata = { creationTimestamp: iso(start), ownerReferences: [{ kind: "CronJob", uid: "load" }] };
  const conditions = end === undefined ? [] : [{ type, status: "True", lastTransitionTime: iso(end) }];
  const status = { conditions, ready: 1, ...(end && type === "Complete" && { completionTime: iso(end) }) };
  return live("Job", `load-${start}`, { metadata, status });
}

const verdictOf = ([series], now: string, streak = null) =>
  judgeSeries(series, { streak, overUntil: "", stuck: [] }, ms(now));

const forbid = { concurrencyPolicy: "Forbid" };
const edited = (time: string) => ({ metadata: { managedFields: [{ manager: "kubectl", time: iso(time) }] } });

for (const [what, source, runs, lateAt] of [
  ["two minutes after its time", cron({}), [], "04:02"],
  ["by its time zone", cron({ schedule: "0 9 * * *", timeZone: "Asia/Kolkata" }, "2026-03-01T03:30"), [], "03:32"],
  ["by a zone in its schedule", cron({ schedule: "CRON_TZ=America/New_York 0 1 * * *" }), [], "06:02"],
  ["after its starting deadline", cron({ startingDeadlineSeconds: 600 }), [], "04:12"],
  ["at the next start, if its deadline is longer", cron({ startingDeadlineSeconds: 86_400 }), [], "05:02"],
  [
    "not for the times before it was resumed",
    cron({ startingDeadlineSeconds: 60 }, "03:00", edited("07:30")),
    [],
    "08:03",
  ],
  ["beside a run that still goes on", cron({}), [job("03:00")], "04:02"],
  ["with Forbid only at the second skipped start", cron(forbid), [job("03:00")], "05:02"],
  ["with Forbid later, if its runs are long", cron(forbid), [job("00:00", "02:30"), job("03:00")], "08:02"],
  [
    "not for a start that Forbid skipped",
    cron({ ...forbid, startingDeadlineSeconds: 60 }),
    [job("03:00", "04:20")],
    "05:03",
  ],
  ["by the zone that its controller seems to have", cron({ schedule: "0 4 * * *" }), [], "2026-03-03T04:02"],
  ["for a descriptor", cron({ schedule: "@daily" }, "00:00"), [], "2026-03-03T00:02"],
  ["for an interval", cron({ schedule: "@every 1h30m" }), [], "04:32"],
])
  test(`a CronJob is late ${what}`, () => {
    const series = jobSeries([source], runs);
    const before = judgeSeries(series[0], { streak: null, overUntil: "", stuck: [] }, ms(lateAt) - 1);
    assert.deepEqual(before, { streak: null, againAt: ms(lateAt) });
    assert.match(verdictOf(series, lateAt).streak.last.kind, /missed|blocked/);
  });

test("a CronJob that is suspended, or whose day never comes, is never late", () => {
  for (const spec of [{ suspend: true }, { schedule: "0 0 31 2 *" }, { schedule: "soon" }, { timeZone: "Mars/Base" }])
    assert.deepEqual(verdictOf(jobSeries([cron(spec)], []), "2027-01-01T00:00"), { streak: null, againAt: null });
});

test("a time that the clocks skip has no start, and one that comes twice has one", () => {
  const next = (after: string) => nextStartIn("30 2 * * *", "Europe/Berlin", ms(after));
  assert.equal(next("2026-03-28T01:30"), ms("2026-03-30T00:30"));
  assert.equal(next("2026-10-25T00:30"), ms("2026-10-26T01:30"));
});

test("failed runs are counted once each, also after they are deleted, until a later one succeeds", () => {
  const [first, second, third] = ["01:00", "02:00", "03:00"].map((at) => job(at, at, "Failed"));
  const seen = (runs, streak, status = {}) =>
    verdictOf(jobSeries([cron({}, "03:00", { status })], runs), "03:30", streak).streak;
  const two = seen([job("00:00", "00:05"), first, second], null);
  assert.deepEqual([two.failed, two.since], [2, ms("01:00")]);
  assert.equal(seen([second, third], two).failed, 3);
  assert.deepEqual(seen([], two), two);
  assert.equal(seen([second, job("03:00", "03:05")], two), null);
  assert.equal(seen([second], two, { lastSuccessfulTime: iso("03:05") }), null);
  assert.equal(seen([job("02:30", "02:35"), third], two).failed, 1);
  const slow = job("00:30", "03:10");
  assert.equal(
    seen([slow, second], two, { lastSuccessfulTime: iso("03:10") }).failed,
    2,
    "an earlier run ends nothing",
  );
});

test("a Job without a schedule is news for a day after it failed", () => {
  const failed = job("01:00", "01:05", "Failed");
  failed.object.metadata.ownerReferences = [];
  assert.equal(verdictOf(jobSeries([], [failed]), "2026-03-03T01:00").streak.failed, 1);
  assert.equal(verdictOf(jobSeries([], [failed]), "2026-03-03T01:06").streak, null);
});

test("a Spark run has failed only when the operator retries no more, and its schedule is late after nextRun", () => {
  const schedule = live("ScheduledSparkApplication", "rollup", {
    spec: { schedule: "0 4 * * *" },
    status: { lastRun: iso("03:00"), nextRun: iso("07:00") },
  });
  const run = (state: string) =>
    live("SparkApplication", "rollup-1", {
      metadata: {
        creationTimestamp: iso("03:00"),
        ownerReferences: [{ kind: "ScheduledSparkApplication", name: "rollup" }],
      },
      status: { applicationState: { state } },
    });
  for (const state of ["FAILING", "PENDING_RERUN", "SUBMISSION_FAILED", "COMPLETED"])
    assert.deepEqual(verdictOf(sparkSeries([schedule], [run(state)]), "03:01"), { streak: null, againAt: ms("07:02") });
  assert.equal(verdictOf(sparkSeries([schedule], [run("FAILED")]), "03:01").streak.last.kind, "failed");
  assert.equal(verdictOf(sparkSeries([schedule], []), "07:02").streak.last.kind, "missed");
});

test("the schedules of Velero and CloudNativePG are late five minutes after their time", () => {
  const againAt = (source) =>
    verdictOf([backupSeries({ name: "db", sources: [source], attempts: [] })], "03:30").againAt;
  const velero = (spec, status) =>
    live("Schedule", "daily", { spec: { schedule: "0 * * * *", ...spec }, status }, "velero.io");
  assert.equal(againAt(velero({}, { lastBackup: iso("03:01") })), ms("04:05"));
  assert.equal(againAt(velero({}, { lastBackup: iso("01:00"), lastSkipped: iso("03:10") })), ms("04:05"));
  assert.equal(againAt(velero({ paused: true }, {})), null);
  const postgres = { spec: { schedule: "0 15 5 * * *" }, status: { lastCheckTime: iso("03:00") } };
  assert.equal(againAt(live("ScheduledBackup", "db", postgres, "postgresql.cnpg.io")), ms("05:20"));
});

test("a Velero Schedule covers the namespaces that its template includes", () => {
  const covers = (template: object) => includesNamespace(live("Schedule", "daily", { spec: { template } }), "shop");
  const included = [[], ["*"], ["sh*"], ["shop"], ["data"]].map((includedNamespaces) => covers({ includedNamespaces }));
  assert.deepEqual(included, [true, true, true, true, false]);
  assert.equal(covers({ excludedNamespaces: ["shop"] }), false);
});
