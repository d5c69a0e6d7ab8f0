// Tests that a repeated fault is logged once, with its count once a minute.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type ScheduleTimer, withoutRepeats } from "../../src/cli/log-repeats.ts";
import type { Log, LogFields } from "../../src/core/ports/log.ts";
import { StoreUnavailable } from "../../src/core/ports/store.ts";

function watched() {
  const lines: (readonly [string, LogFields])[] = [];
  let due: (() => void)[] = [];
  const keep = (message: string, fields: LogFields = {}): void => void lines.push([message, fields]);
  const later: ScheduleTimer = (_, work) => void due.push(work);
  const log: Log = withoutRepeats({ debug: keep, info: keep, warn: keep, error: keep }, later);
  const minute = (): void => {
    const now = due;
    due = [];
    for (const work of now) work();
  };
  return { log, lines, minute, waiting: () => due.length };
}

const refused = () =>
  new StoreUnavailable("the database db:5432/bot refuses connections", { cause: new Error("connect ECONNREFUSED") });

test("a store that is away is one line with its cause, then one a minute with how often, then none", () => {
  const { log, lines, minute, waiting } = watched();
  for (let times = 0; times < 100; times += 1) {
    log.warn("could not read due jobs", { error: refused() });
    log.error("the outbox could not be read", { error: refused() });
    log.error("a command ended in a fault", { fault: `id-${times}`, error: refused() });
  }
  const why = "the database db:5432/bot refuses connections";
  assert.deepEqual(lines, [["the database does not answer", { why, noticed: "could not read due jobs" }]]);
  minute();
  assert.deepEqual(lines[1], [
    "the database does not answer",
    { why, noticed: "a command ended in a fault", times: 299 },
  ]);
  minute();
  assert.equal(lines.length, 2);
  assert.equal(waiting(), 0);
  log.warn("could not read due jobs", { error: refused() });
  assert.equal(lines.length, 3);
});

const notRepeated: readonly (readonly [string, readonly LogFields[]])[] = [
  ["the same fault of two clusters", ["a", "b"].map((cluster) => ({ cluster, says: "no answer" }))],
  ["two causes", [{ why: "no answer" }, { why: "wrong certificate" }]],
  ["faults whose ids people were told", ["1", "2"].map((fault) => ({ fault, error: new Error("the same") }))],
  ["lines without a cause", [{ request: "r-1" }, { request: "r-2" }]],
];

for (const [name, each] of notRepeated)
  test(`${name}: each is written`, () => {
    const { log, lines } = watched();
    for (const fields of each) log.warn("it failed", fields);
    assert.equal(lines.length, each.length);
  });

test("a fault of many paths and of changing length is one", () => {
  const { log, lines } = watched();
  for (let count = 0; count < 9; count += 1)
    log.warn("cluster watch broken", { cluster: "a", path: `/p/${count}`, says: `no answer within ${count} ms` });
  assert.equal(lines.length, 1);
});
