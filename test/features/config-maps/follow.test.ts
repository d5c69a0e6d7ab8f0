// Tests what the restarts after a changed ConfigMap wait for, and how their result is reported.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../../src/core/refusal.ts";
import { followUsers } from "../../../src/features/config-maps/follow.ts";
import { hashValues } from "../../../src/features/config-maps/model/values.ts";
import { after, conflict, frozen, object, refused, written } from "../../dispatch/execute/samples.ts";
import { stageWatched, workload } from "./watched-request.ts";

const auditDown = refuse("audit-unavailable", "The audit log is unreachable.", "");

/**
 * `refusals` hold back the first attempts, and `rollouts` has the outcomes of those that do not succeed. `waits` in the
 * result is what the stored request said that it waited for.
 */
async function follow(effects, { writes, refusals = [], rollouts = {}, times = 1 } = {}) {
  const left = [...refusals];
  const { stage } = stageWatched({ writes, deps: { checkChangesAllowed: () => left.shift() ?? null } });
  const waits = [];
  stage.afterCommit = () => stage.stored.says && waits.push(stage.stored.says);
  const users = Object.entries(effects).map(([name, effect]) => ({ object: workload(name), effect }));
  const watch = async ({ object }) => rollouts[object.name] ?? { kind: "reached", message: "It has rolled out." };
  const goal = { kind: "config", object, keys: ["level"], values: hashValues(after, ["level"]), users, watch };
  const once = () => followUsers(stage.acting, goal, { request: stage.stored, signal: new AbortController().signal });
  let outcome = await once();
  for (let time = 1; time < times; time += 1) outcome = await once();
  return { outcome, waits, sent: stage.sent };
}

test("a restart waits until the audit log is back", async () => {
  const { outcome, sent } = await follow({ web: "restart" }, { refusals: [auditDown] });
  assert.deepEqual([outcome.kind, sent], ["reached", ["PATCH"]]);
});

test("a goal that is watched again restarts nothing again", async () => {
  const { outcome, sent } = await follow({ web: "restart" }, { writes: [written, written], times: 2 });
  assert.deepEqual([outcome.kind, sent], ["reached", ["PATCH"]]);
});

test("the request says what its restarts wait for, once for each new reason", async () => {
  const { waits } = await follow({ web: "restart" }, { refusals: [frozen, frozen, auditDown] });
  assert.deepEqual(waits, [
    "The ConfigMap is changed. The restarts wait: Changes there are frozen.",
    "The ConfigMap is changed. The restarts wait: The audit log is unreachable.",
  ]);
});

test("a restart that meets a conflict is tried again without a note on the card", async () => {
  const { outcome, waits } = await follow({ web: "restart" }, { writes: [conflict, written] });
  assert.deepEqual([outcome.kind, waits], ["reached", []]);
});

test("a workload whose restart the cluster refused is named as not restarted", async () => {
  const { outcome } = await follow(
    { web: "restart", mail: "restart", queue: "restart" },
    { writes: [written, refused] },
  );
  assert.equal(outcome.kind, "failed");
  assert.match(outcome.message, /The cluster forbids it\. Not restarted: Deployment mail, Deployment queue\./);
});

test("one failed rollout fails the request, and the message names only the problems", async () => {
  const rollouts = { mail: { kind: "failed", message: "The pods of mail crash." } };
  const { outcome } = await follow({ web: "restart", mail: "owner", queue: "blocked" }, { rollouts });
  assert.deepEqual(outcome, {
    kind: "failed",
    message:
      "ConfigMap logging has the new values. The pods of mail crash. Still with the old values: Deployment queue.",
  });
});
