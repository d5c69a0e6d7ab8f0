// Tests what a workload's history keeps of a request of the bot.
import assert from "node:assert/strict";
import { test } from "node:test";
import { addWrites } from "../../src/changes/history/add-writes.ts";
import { toWrite } from "../../src/changes/history/request-write.ts";
import { requestAnnotation } from "../../src/core/kube/kube.ts";
import { minuteMs } from "../../src/core/time/duration.ts";
import { watchedWrites, writesInMetadata } from "../../src/dispatch/history/outside-writes.ts";
import { RecentChanges } from "../../src/integrations/kubernetes/recent/recent.ts";
import { requestId, start } from "../approvals/make.ts";
import { after, before, live, object, unanswered, update } from "../dispatch/execute/samples.ts";
import { Stage } from "../dispatch/execute/stage.ts";

test("only a scale to more replicas adds replicas", () => {
  const scale = (replicas) => ({ kind: "Scale", spec: replicas === 0 ? {} : { replicas } });
  const addsReplicas = (from, to) => {
    const { stored } = new Stage({ changes: [{ ...update, before: scale(from), after: scale(to) }], known: "written" });
    return toWrite(stored, object).addsReplicas === true;
  };

  assert.deepEqual([addsReplicas(2, 3), addsReplicas(0, 1)], [true, true]);
  assert.deepEqual([addsReplicas(3, 2), addsReplicas(1, 0)], [false, false]);
});

const apply = { ...update, call: { ...update.call, query: { fieldManager: "kubectl" } } };
const named = { kind: "ConfigMap", namespace: "shop", name: "logging" };
const data = { "f:data": { "f:level": {} } };
const mark = { "f:metadata": { "f:annotations": { [`f:${requestAnnotation}`]: {} } } };

/** The versions of one ConfigMap, in a cluster whose clock is `aheadMs` ahead. All but the first are of the same second. */
function versionsAt(aheadMs) {
  const time = (ms) => new Date(Math.floor((start + aheadMs + ms) / 1_000) * 1_000).toISOString();
  const creationTimestamp = time(-600 * minuteMs);
  const entry = (operation, fieldsV1, at = time(0)) => ({ manager: "kubectl", operation, time: at, fieldsV1 });
  const version = (resourceVersion, managedFields, annotations = {}) =>
    live(after, { resourceVersion, creationTimestamp, managedFields, annotations });
  const own = entry("Apply", { ...data, ...mark });
  const marked = { [requestAnnotation]: requestId };
  return {
    old: version("7", [entry("Update", data, creationTimestamp)]),
    takenOver: version("8", [entry("Apply", data, creationTimestamp)]),
    applied: version("9", [own], marked),
    finished: version("10", [own, { ...entry("Apply", {}), manager: "kubectl-last-applied" }], marked),
    appliedByPerson: version("11", [entry("Apply", data)]),
    updatedByPerson: version("11", [own, entry("Update", { "f:data": { "f:pool": {} } })], marked),
  };
}

/** Executes the apply, and returns its write. `recorded` rewrites its step. */
async function execute(script, recorded = (step) => step) {
  const stage = new Stage({ changes: [apply], ...script });
  await stage.apply();
  const execution = { ...stage.stored.execution, steps: stage.stored.execution.steps.map(recorded) };
  return toWrite({ ...stage.stored, execution, state: "done", endedAt: start + 100 }, object);
}

const answered = ({ applied }) => ({
  reads: [live(before)],
  writes: [{ kind: "written", stored: applied, auditId: null, takeoverVersion: "8" }],
});

/** What a watch reports `lateMs` after the write. With `isRestarted` the log is saved and read again. */
function watch([listed, ...events], { lateMs = 0, isRestarted = false } = {}) {
  const now = () => start + lateMs;
  let recent = new RecentChanges(now);
  const sink = recent.settingSink("ConfigMap");
  sink.listing();
  sink.put(listed);
  sink.listed();
  for (const event of events) sink.put(event);

  if (isRestarted) {
    const saved = recent.toText(now());
    recent = new RecentChanges(now);
    recent.restore(saved);
  }
  const { changes } = recent.seen({ since: 0, namespace: null });
  const details = recent.seen({ since: 0, namespace: null, writes: true }).changes;
  return watchedWrites({ changes, details }, { ...named, kind: "Deployment" }, [named]);
}

function isOutside(own, reports) {
  assert.ok(reports.length > 0);
  const { writes } = addWrites({ id: "web", writes: [], harms: [], owed: [] }, [own, ...reports]);
  return writes.some(({ request }) => request === undefined);
}

for (const aheadMs of [0, 5 * minuteMs, -5 * minuteMs]) {
  const versions = versionsAt(aheadMs);
  const { old, takenOver, applied, finished, appliedByPerson, updatedByPerson } = versions;
  const calls = [old, takenOver, applied, finished];
  const clock = `with the cluster's clock ${aheadMs / minuteMs} minutes ahead`;

  test(`the three calls of an apply are the bot's own however they are reported, ${clock}`, async () => {
    const own = await execute(answered(versions));

    assert.equal(isOutside(own, watch(calls, { lateMs: 5_000 })), false);
    assert.equal(isOutside(own, watch(calls, { lateMs: 5_000, isRestarted: true })), false);
    assert.equal(isOutside(own, watch([finished], { lateMs: minuteMs })), false);
    assert.equal(isOutside(own, writesInMetadata(finished, old)), false);
  });

  test(`Guarantee (execution): A person's kubectl in the second of the bot's apply is another write, ${clock}`, async () => {
    const own = await execute(answered(versions));

    for (const next of [appliedByPerson, updatedByPerson]) {
      assert.equal(isOutside(own, watch([...calls, next])), true);
      assert.equal(isOutside(own, watch([...calls, next], { isRestarted: true })), true);
      assert.equal(isOutside(own, watch([next])), true);
      assert.equal(isOutside(own, writesInMetadata(next, old)), true);
    }
  });

  test(`an apply whose answer was lost is known by the object that was read, ${clock}`, async () => {
    const lost = (found) => execute({ reads: [live(before), found], writes: [unanswered] });
    const late = { lateMs: 5_000 };

    assert.equal(isOutside(await lost(applied), watch([takenOver, applied, finished], late)), false);
    assert.equal(isOutside(await lost(applied), watch([finished], late)), false);
    assert.equal(isOutside(await lost(updatedByPerson), watch([applied, updatedByPerson], late)), true);
  });
}

test("an apply that an earlier release recorded is known by its version, or else by its time", async () => {
  const versions = versionsAt(0);
  const own = await execute(answered(versions), ({ stamps: _, ...step }) => step);

  assert.equal(isOutside(own, watch([versions.takenOver, versions.applied], { lateMs: 5_000 })), false);
  assert.equal(isOutside(own, watch([versions.finished])), false);
  assert.equal(isOutside(own, watch([versions.applied, versions.appliedByPerson], { lateMs: 5_000 })), true);
});

const emptyHistory = { id: "web", writes: [], harms: [], owed: [] };

test("a person's scale back to the replicas that the bot's write left is another write", async () => {
  const versions = versionsAt(0);
  const own = await execute(answered(versions));
  const [report] = watch([versions.old, versions.applied]);
  const state = report.stamps.find((stamp) => stamp.startsWith("state:"));
  const scale = (minutes, stamps) => ({ ...report, markedBy: undefined, at: start + minutes * minuteMs, stamps });

  const { writes } = addWrites(emptyHistory, [own, scale(1, ["12", "state:eight"]), scale(11, ["13", state])]);

  assert.equal(writes.length, 3);
});

test("a person's write counts once if a watch and the object both report it", () => {
  const { old, appliedByPerson } = versionsAt(0);
  const [ofWatch] = watch([old, appliedByPerson]);
  const ofObject = writesInMetadata(appliedByPerson, old).find(({ manager }) => manager === "kubectl");

  assert.equal(addWrites(emptyHistory, [ofWatch, ofObject]).writes.length, 1);
});
