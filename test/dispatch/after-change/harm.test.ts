// Tests each condition under which a symptom is too weak to undo a change for.
import assert from "node:assert/strict";
import { test } from "node:test";
import { minuteMs } from "../../../src/core/time/duration.ts";
import { findHarm } from "../../../src/dispatch/after-change/harm.ts";

const now = 60 * minuteMs;
const sign = { isOfChange: true, isPresent: true, level: "failing", pod: "new", reason: "", usualRestarts: 0 };
const crashing = {
  ...sign,
  kind: "crash-loop",
  trouble: "restarts",
  lastedMs: 0,
  status: { state: "waiting", restarts: 3 },
};
const unready = {
  ...sign,
  kind: "not-ready",
  trouble: "readiness",
  lastedMs: 6 * minuteMs,
  status: { state: "running", restarts: 0, runsSince: 0 },
};
const overLimit = "Pod ephemeral local storage usage exceeds the total limit of containers 1Gi.";
const evicted = (more = {}) =>
  [0, 2 * minuteMs].map((lastAt) => ({
    ...sign,
    kind: "evicted",
    trouble: "evictions",
    lastAt,
    object: { status: { message: overLimit } },
    ...more,
  }));
const ofNode = { object: { status: { message: "The node was low on resource: memory." } } };
const eventOn = (name: string) => ({ events: [{ involvedObject: { name }, message: overLimit }] });
const inRollout = { state: "verifying" };

interface Situation {
  readonly events?: readonly object[];
  readonly state?: string;
  readonly patience?: 0 | 1;
}

const cases: readonly (readonly [string, boolean, readonly object[], Situation?])[] = [
  ["a crash loop", true, [crashing]],
  ["a crash loop of an old pod", false, [{ ...crashing, isOfChange: false }]],
  ["restarts with the node", false, [{ ...crashing, trouble: "room" }]],
  ["restarts that are only noted", false, [{ ...crashing, level: "noted" }]],
  ["repeated evictions for the pod's own limit", true, evicted()],
  ["evictions that are only noted", false, evicted({ level: "noted" })],
  ["another symptom of pods with that message", false, evicted({ kind: "no-node" })],
  ["evictions for the node's shortage", false, evicted(ofNode)],
  ["evictions whose events name the limit", true, evicted(ofNode), eventOn("new")],
  ["evictions beside another pod's event", false, evicted(ofNode), eventOn("other")],
  ["a pod that stays unready", true, [unready]],
  ["a pod that stays unready in a rollout", true, [unready], inRollout],
  ["an unready pod that is recovering", false, [{ ...unready, level: "recovering" }]],
  ["an unready pod that is recovering in a rollout", false, [{ ...unready, level: "recovering" }], inRollout],
  ["a pod that is unready for its node", false, [{ ...unready, trouble: "room" }]],
  ["a pod that has just started", false, [{ ...unready, lastedMs: 1 }]],
  ["a pod that a failed rollout has waited for", true, [{ ...unready, lastedMs: 1 }], { patience: 0 }],
];

for (const [what, isHarm, signs, { events = [], state = "done", patience = 1 } = {}] of cases)
  test(`${what}: ${isHarm ? "harm" : "no harm"}`, () => {
    const moment = { now, windowMs: now, state };
    const all = { signs, events, moment, before: {}, health: { desired: 1, ready: 0 } };
    assert.equal(findHarm(all as never, patience) !== null, isHarm);
  });
