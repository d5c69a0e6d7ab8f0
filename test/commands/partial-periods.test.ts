// Tests the reasons that an answer gives for covering less than the period that was asked for.
import assert from "node:assert/strict";
import { test } from "node:test";
import { keptSince } from "../../src/audit/kept-since.ts";
import { retentionProbeRange } from "../../src/commands/cluster/logs/period-start.ts";
import { logGaps } from "../../src/commands/cluster/logs/single-answer.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import { formatCovered } from "../../src/core/messages/partial-period.ts";
import type { AuditFilter, AuditRecord } from "../../src/core/records/audit.ts";
import { dayMs, hourMs, minuteMs } from "../../src/core/time/duration.ts";

const now = 1_000 * dayMs;

test("what is covered is rounded down", () => {
  const covered = [59_999, 119 * minuteMs, dayMs, 47.9 * hourMs, 29.9 * dayMs].map(formatCovered);
  assert.deepEqual(covered, ["59s", "1h", "24h", "47h", "29d"]);
});

test("a log covers less if its container is younger, or if lines were left out", () => {
  const gap = (more: boolean, startedAgo: number, shown = 5) =>
    logGaps(
      {
        log: { container: "app", text: "", more },
        startedAt: now - startedAgo,
        counts: { read: 5, matching: 5, shown },
      },
      { fromMs: now - 2 * hourMs, untilMs: now, now, zone: null },
    ).join();
  assert.equal(gap(false, dayMs), "");
  assert.match(gap(false, 12 * minuteMs), /only the last 12m of the 2h asked for: the container started then/);
  assert.match(gap(true, dayMs), /less than the 2h asked for: only the last 5 lines could be read/);
  assert.match(gap(false, dayMs, 3), /only the last 3 lines fit/);
});

test("only a long search looks at the start of its period", () => {
  assert.equal(retentionProbeRange({ fromMs: now - 6 * hourMs, untilMs: now }), null);
  assert.deepEqual(retentionProbeRange({ fromMs: 0, untilMs: 10 * dayMs }), { fromMs: 0, untilMs: dayMs });
});

test("the records reach back to the last pruning of their kind, or to the first entry", async () => {
  const pruning = (details: JsonObject) => ({ at: now - dayMs, outcome: "ok", details }) as AuditRecord;
  const of =
    (...prunings: readonly AuditRecord[]) =>
    async ({ codes }: AuditFilter) =>
      codes === undefined ? [{ at: now - 400 * dayMs } as AuditRecord] : prunings;
  const entries = pruning({ count: 9, retention: { records: 90 * dayMs } });
  const incidents = pruning({ count: 0, others: { before: now - 31 * dayMs, incidents: 2 } });
  const list = of(entries, incidents);
  assert.deepEqual(await keptSince(list, "records", now - 100 * dayMs), { at: now - 91 * dayMs, why: "pruned" });
  assert.deepEqual(await keptSince(list, "incidents", now - 60 * dayMs), { at: now - 31 * dayMs, why: "pruned" });
  assert.equal(await keptSince(list, "records", now - 60 * dayMs), null);
  assert.deepEqual(await keptSince(of(), "records", now - 500 * dayMs), { at: now - 400 * dayMs, why: "began" });
  assert.equal(await keptSince(of(), "records", undefined), null);
});
