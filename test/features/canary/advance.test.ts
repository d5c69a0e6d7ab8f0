// Tests when a canary writes its next step, also if it is stopped or moved on while its metrics are read.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../../src/core/json/json.ts";
import type { WriteOutcome } from "../../../src/core/ports/cluster-writes.ts";
import type { CanaryProgress } from "../../../src/core/records/canary.ts";
import type { TemporaryChange } from "../../../src/core/records/temporary-change.ts";
import { type Refusal, refuse } from "../../../src/core/refusal.ts";
import { advanceCanary } from "../../../src/features/canary/advance.ts";
import { asker, verifying } from "../../approvals/fixtures.ts";
import { makePolicy, makeRule, minute, start } from "../../approvals/make.ts";
import { conflict, unanswered, unreachable } from "../../dispatch/execute/samples.ts";
import { auditCodes, nextId, sharedStore } from "../../dispatch/on-store.ts";
import { jobDeps, type Read, scriptedObject } from "../../dispatch/scripted-object.ts";
import { sampleTemporaryChange } from "../../dispatch/temporary/samples.ts";
import { deploymentKind } from "../../store/samples.ts";

const store = await sharedStore();

const split = (percent: number) => [{ old: 100 - percent, new: percent }];

function route(percent: number): JsonObject {
  const backends = Object.entries(split(percent)[0] ?? {}).map(([host, weight]) => ({ destination: { host }, weight }));
  return { kind: "VirtualService", metadata: { uid: "u1" }, spec: { http: [{ route: backends }] } };
}

const canary = {
  to: "new",
  workload: { kind: "Deployment", name: "new", uid: "u2" },
  server: "metrics",
  steps: [10, 50, 100],
  everyMs: minute,
  maxErrorPercent: 1,
  minRequests: 100,
};
const began = start - minute;
const course: CanaryProgress = { step: 0, writtenAt: began, countsFrom: began, next: null, readings: [], says: "" };
const locked = refuse("halted", "All changes are halted.", "");
const allow = { kind: "allow" } as const;
const policy = () => makePolicy([makeRule("all", {}, allow), makeRule("metrics", { system: ["prometheus"] }, allow)]);
const nothing = async (): Promise<unknown> => undefined;

/** A canary whose first step has had its time, and will pass. */
async function due(over: Partial<TemporaryChange> = {}) {
  const id = nextId();
  const temporary = sampleTemporaryChange(id, { canary, course, before: split(0), during: split(10), ...over });
  const put = (more: Partial<TemporaryChange>) =>
    store.transact((tx) => tx.temporaryChanges.put({ ...temporary, ...more }));
  await store.transact((tx) => tx.requests.insert({ ...verifying(), id }));
  await put({});
  const world = {
    live: route(10) as Read,
    served: { count: 1_000, errors: 0 },
    outcomes: [] as readonly WriteOutcome[],
    readyReplicas: 1,
    locked: null as Refusal | null,
    whileMeasured: nothing,
    /** Runs while the requester is looked up again, between the verdict and the intent. */
    afterVerdict: nothing,
  };
  let isMeasured = false;
  async function served() {
    await world.whileMeasured();
    isMeasured = true;
    return world.served;
  }
  async function person() {
    if (isMeasured) await world.afterVerdict();
    return asker;
  }
  async function advance() {
    const read = async () => ({ metadata: { uid: "u2" }, status: { readyReplicas: world.readyReplicas } });
    const more = { read, kindOfManifest: async () => deploymentKind };
    const { clusters, writes } = scriptedObject({ reads: [world.live], outcomes: world.outcomes, more });
    const gauges = () => [{ key: "metrics", system: "prometheus", clusters: [], gauge: { served } }];
    const verbs = new Map([["rollback", { name: "rollback", kind: "change", params: {} }]]);
    const checkChangesAllowed = () => world.locked;
    const deps = jobDeps(store, {
      clusters,
      systems: { gauges },
      verbs,
      people: { person },
      policy,
      checkChangesAllowed,
    });
    await advanceCanary(deps, temporary);
    const now = await store.temporaryChanges.get(id);
    const end = now?.outcome?.kind ?? now?.ending?.why ?? null;
    return { writes: writes.length, codes: await auditCodes(store, { id }), step: now?.course?.step, end };
  }
  return { world, put, advance, stored: () => store.temporaryChanges.get(id) };
}

const stays = { writes: 0, codes: [], step: 0, end: null };

test("a step that has passed is followed by the next, with one record and one write", async () => {
  assert.deepEqual(await (await due()).advance(), { writes: 1, codes: ["canary.step"], step: 1, end: null });
});

test("a step that is in the audit log already is sent again without a second record", async () => {
  const { advance } = await due({ course: { ...course, next: split(50) } });
  assert.deepEqual(await advance(), { ...stays, writes: 1, step: 1 });
});

test("a step whose weights are found on the route begins without another write", async () => {
  const { world, advance } = await due({ course: { ...course, next: split(50) } });
  world.live = route(50);
  assert.deepEqual(await advance(), { ...stays, step: 1 });
});

test("a canary does not move on if changes are stopped while its metrics are read", async () => {
  const { world, advance } = await due();
  world.whileMeasured = async () => Object.assign(world, { locked });
  assert.deepEqual(await advance(), stays);
});

for (const moment of ["whileMeasured", "afterVerdict"] as const)
  for (const [what, change, left] of [
    ["is stopped", { ending: { at: start, why: "Ben stopped it." } }, { end: "Ben stopped it." }],
    ["has ended on another replica", { outcome: { kind: "changed", at: start, says: "" } }, { end: "changed" }],
    ["is moved on by another replica", { course: { ...course, step: 1 } }, { step: 1 }],
  ] as const) {
    const when = moment === "whileMeasured" ? "while its metrics are read" : "right after its step has passed";
    test(`nothing is written for a canary that ${what} ${when}`, async () => {
      const { world, put, advance } = await due();
      world[moment] = () => put(change);
      assert.deepEqual(await advance(), { ...stays, ...left });
    });
  }

test("a canary is not checked until its first step is known to be written", async () => {
  const { advance } = await due({ write: "unsure", course: undefined as never });
  assert.deepEqual(await advance(), { ...stays, step: undefined });
});

test("a step waits while it has too few requests, or its route can't be read", async () => {
  for (const trouble of [{ served: { count: 5, errors: 0 } }, { live: unreachable }]) {
    const { world, advance } = await due();
    Object.assign(world, trouble);
    assert.deepEqual(await advance(), stays);
  }
});

test("a step waits, and counts anew, while no gateway has accepted its weights", async () => {
  const { world, advance, stored } = await due();
  const backendRefs = [
    { name: "old", weight: 90 },
    { name: "new", weight: 10 },
  ];
  const spec = { parentRefs: [{ name: "edge" }], rules: [{ backendRefs }] };
  world.live = { kind: "HTTPRoute", metadata: { uid: "u1" }, spec };
  assert.deepEqual(await advance(), stays);
  assert.equal((await stored())?.course?.countsFrom, start);
});

test("metrics are not read again right after a reading", async () => {
  const { advance } = await due({ course: { ...course, readings: [{ at: start - 1_000, percent: 10, errors: 0 }] } });
  assert.deepEqual(await advance(), stays);
});

for (const [what, trouble, why] of [
  ["too many requests fail", { served: { count: 1_000, errors: 0.5 } }, /50% of 1000 requests to new failed/],
  ["its workload has no ready pod", { readyReplicas: 0 }, /new has no ready pod/],
  ["changes are stopped", { locked }, /All changes are halted/],
] as const)
  test(`a canary goes back when ${what}`, async () => {
    const { world, advance } = await due();
    Object.assign(world, trouble);
    const { writes, end } = await advance();
    assert.equal(writes, 0);
    assert.match(end ?? "", why);
  });

test("a canary whose weights somebody has set writes no further step", async () => {
  const { world, advance } = await due();
  world.live = route(33);
  assert.deepEqual(await advance(), { ...stays, codes: ["undo.ended"], end: "changed" });
});

test("the first step begins without a write, since the request has written it", async () => {
  assert.deepEqual(await (await due({ course: undefined as never })).advance(), stays);
});

test("a step does not begin until the cluster's answer shows its weights", async () => {
  for (const outcome of [conflict, unanswered, { kind: "written", stored: route(33), auditId: null } as const]) {
    const { world, advance } = await due();
    world.outcomes = [outcome];
    assert.deepEqual(await advance(), { ...stays, writes: 1, codes: ["canary.step"] });
  }
});

test("of 400 readings, every second one is dropped", async () => {
  const readings = Array.from({ length: 400 }, (_, index) => ({ at: began + index, percent: 10, errors: 0 }));
  const { advance, stored } = await due({ course: { ...course, readings } });
  await advance();
  const kept = (await stored())?.course?.readings ?? [];
  assert.deepEqual([kept.length, kept[1]?.at, kept.at(-1)?.at], [201, began + 2, start]);
});
