// Tests how a request's own write is told from those of others by the stamps that the API server returned.
import assert from "node:assert/strict";
import { test } from "node:test";
import { differByStamps, listReceipts, matchReceipts, returnsToState } from "../../src/changes/history/receipts.ts";
import { update } from "../dispatch/execute/samples.ts";

const web = { kind: "Deployment", namespace: "shop", name: "web" };
const mail = { ...web, name: "mail" };

const report = (at: number, stamps: readonly string[], object = web) => ({ at, object, stamps });
const write = { at: 10, request: { receipts: [{ object: web, stamps: ["7", "state:a"], isComplete: true }] } };

test("only a write of an object that returned stamps has a receipt", () => {
  const plan = { changes: [update, update, { kind: "release" }] };
  const steps = [
    { index: 0, state: "written", stamps: ["7"] },
    { index: 1, state: "refused" },
    { index: 2, state: "written", stamps: ["8"] },
  ];
  const stamps = listReceipts({ plan, execution: { steps } }).map((receipt) => receipt.stamps);
  assert.deepEqual(stamps, [["7"]]);
});

test("two reports differ only if they have stamps of one sort, and share none", () => {
  const differ = (a, b) => differByStamps(report(10, a), report(10, b));
  assert.equal(differ(["7"], ["8"]), true);
  assert.equal(differ(["7", "state:a"], ["8", "state:a"]), false);
  assert.equal(differ(["7"], ["entry:a"]), false);
});

test("a receipt decides only about a report of its object that has stamps", () => {
  assert.equal(matchReceipts(report(11, ["7"]), write), "own");
  assert.equal(matchReceipts(report(11, ["8"]), write), "other");
  assert.equal(matchReceipts(report(11, []), write), "unknown");
  assert.equal(matchReceipts(report(11, ["7"], mail), write), "unknown");
});

const away = report(20, ["8", "state:b"]);
const back = report(30, ["9", "state:a"]);

test("a report with the request's state is a return if somebody has left that state in between", () => {
  assert.equal(returnsToState(back, write, [away]), true);
});

for (const [what, last, other] of [
  ["it has a third state", report(30, ["9", "state:c"]), away],
  ["it has the request's own version", report(30, ["7", "state:a"]), away],
  ["the other state came before the request", back, { ...away, at: 5 }],
  ["the other state came after it", back, { ...away, at: 35 }],
  ["the other state is of another object", back, { ...away, object: mail }],
  ["the report in between shows no state", back, report(20, ["entry:b"])],
  ["the report in between has the same state", back, report(20, ["8", "state:a"])],
] as const)
  test(`a report is no return to the request's state if ${what}`, () => {
    assert.equal(returnsToState(last, write, [other]), false);
  });
