// Tests which revision `rollback` takes, and with which values, where LEVEL was "debug" for a time.
import assert from "node:assert/strict";
import { test } from "node:test";
import { asWorkload, findInRevision, listTimedValues } from "../../../src/changes/history/expired.ts";
import { rollback } from "../../../src/commands/cluster/rollback.ts";
import { fullName } from "../../../src/core/kube/kube.ts";
import type { Draft } from "../../../src/core/records/plan.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { hourMs } from "../../../src/core/time/duration.ts";
import { bodyOf, commandContext, drafted, live } from "../../commands/make.ts";
import { checkout, level, timedEdit, workload } from "./make.ts";

interface Case {
  readonly to?: number;
  readonly timed?: object;
  readonly later?: readonly object[];
  readonly approved?: Draft["changes"];
  readonly kind?: "StatefulSet";
}

/** Each word is a revision, an hour after the last: its image, its LEVEL, and perhaps its problem. */
function decide(history: string, { to, timed, later = [], approved, kind }: Case = {}) {
  const stored = history.split(" ").map((word, index) => {
    const [image = "", value = "", problem] = word.split("/");
    const template = { spec: { containers: [{ name: "app", image, env: [{ name: "LEVEL", value }] }] } };
    const data = kind === undefined ? null : { spec: { template: { ...template, $patch: "replace" } } };
    const about = { revision: index + 1, name: `checkout-${index}`, createdAt: (index + 1) * hourMs, changeCause: "" };
    return { ...about, template, images: [image], annotations: {}, data, ...(problem && { problem }) };
  });
  const now = live(kind, asWorkload(stored.at(-1) ?? assert.fail()).spec);
  const past = [...later, { plan: { timed: { wayBack: timedEdit() } }, credit: "", ...timed }] as never;
  const values = listTimedValues({ name: fullName(checkout), live: now.object, past, owed: [timedEdit()] });
  const revisions = stored.map((revision) => ({ ...revision, timed: findInRevision(values, revision, stored) }));
  return rollback.decide(
    { live: now, revisions, appliedWith: { past: [] } },
    { target: checkout, to },
    { ...commandContext, ...(approved && { approved }) },
  );
}

function written(history: string, given?: Case): string | undefined {
  const plan = decide(history, given);
  return isRefusal(plan)
    ? plan.code
    : /"image":"(\w+)".*?"value":"(\w+)"/
        .exec(JSON.stringify(bodyOf(plan)))
        ?.slice(1)
        .join("/");
}

const unchanged = { kind: "object", object: checkout, before: workload(), after: workload() };
const kept = { plan: { changes: [unchanged], takes: { paths: [level.path] } } };

const cases: readonly (readonly [string, string, string, Case?])[] = [
  ["skips a timed value and its return", "v1/info v2/debug v2/info", "v1/info"],
  ["leaves out a value that every older revision has", "v1/debug v2/debug v2/info", "v1/info"],
  ["does the same for a StatefulSet", "v1/debug v2/debug v2/info", "v1/info", { kind: "StatefulSet" }],
  ["leaves it out of a named release", "v1/debug v2/debug v2/info", "v1/info", { to: 1 }],
  ["restores it if the named revision differs by nothing else", "v2/debug v2/info", "v2/debug", { to: 1 }],
  ["is refused without an earlier release", "v1/debug v1/info", "no-history"],
  ["keeps a value whose time still runs", "v1/info v1/debug v2/debug", "v1/debug"],
  ["passes over a running timed edit", "v1/info v2/info v2/debug", "v1/info"],
  ["takes back only a timed edit that did the harm", "v1/info v2/info v2/debug/failed", "v2/info"],
  ["takes back a timed edit that is the only change", "v1/info v1/debug", "v1/info"],
  ["restores a value that was kept for good", "v1/debug v2/info", "v1/debug", { later: [kept] }],
  ["restores the same value from a later release", "v1/debug v2/info", "v1/debug", { timed: { timedEndedAt: 0 } }],
  [
    "restores the same value from an earlier release",
    "v1/debug v2/info",
    "v1/debug",
    { timed: { startedAt: 3 * hourMs } },
  ],
];

for (const [rule, history, expected, given] of cases)
  test(`a rollback ${rule}`, () => assert.equal(written(history, given), expected));

test("a waiting rollback loses a value that expires, and keeps one that it was approved to restore", () => {
  const waiting = drafted(decide("v1/debug v2/debug"));
  assert.equal(written("v1/debug v2/debug v2/info", { approved: waiting.changes }), "v1/info");
  const named = drafted(decide("v2/debug v2/info", { to: 1 }));
  assert.equal(written("v2/debug v2/info", { approved: named.changes }), "v2/debug");
});

test("a release is not bad because a timed value failed in it, neither at the request nor before it runs", () => {
  const history = "v1/info v1/debug/failed v2/debug v2/info";
  const first = drafted(decide(history));
  for (const { title, risks } of [first, drafted(decide(history, { approved: first.changes }))]) {
    assert.match(title, /from revision 4 to 1/);
    assert.ok(risks.every(({ kind }) => kind !== "bad-revision"));
  }
});
