// Tests a release that is written in batches: its calls, its members, and faults in the middle of a batch.
import assert from "node:assert/strict";
import { test } from "node:test";
import { hasEnded } from "../support/applied.ts";
import { startReleaseEnv, workload } from "../support/applied-releases.ts";
import { approve, idOf } from "../support/chat.ts";
import { advanceUntil, webhookTimeout } from "../support/cluster-faults.ts";
import { configMap } from "../support/config-maps.ts";
import { faultOnce, isWriteTo, writesFor } from "../support/scenario-steps.ts";
import { ben } from "../support/test-env.ts";

const env = await startReleaseEnv();
const { cluster, testEnv } = env;

const settings = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, index) => configMap(`${prefix}-${index}`, { value: "1" }));

test("an object costs one read and one write after its dry run, and one list verifies them all", async () => {
  const card = await env.request([workload("web"), ...settings("few", 32)]);
  await testEnv.idle();
  cluster.forgetRequests();
  const { id, end } = await env.finish(card);
  assert.match(end, /is done and verified.*32 objects are as written/s);

  const calls = cluster.requests().filter(({ query }) => !query.has("dryRun"));
  const countTo = (path: RegExp): number => calls.filter((call) => path.test(call.path)).length;
  assert.equal(countTo(/configmaps\/few-31$/), 2);
  assert.ok(countTo(/namespaces\/kube-system$/) <= 6, "a batch shares the check of the cluster's identity");
  assert.equal(env.writes(id).at(-1), "PATCH deployments/web");
  assert.match(await env.type(`undo ${id} --dry-run`), /33 objects|and 30 more/);
});

test("Guarantee (execution): Several faults in one batch cost no vote, and no object is written twice", async () => {
  const card = await env.request(settings("hit", 20));
  const faults = [{ status: 429 }, { status: 503 }, { reset: true }, { dropReplyAfterEffect: true }, webhookTimeout];
  for (const [index, fault] of faults.entries()) faultOnce(cluster, isWriteTo(`hit-${2 * index}`), fault);

  await approve(testEnv, ben, card);
  assert.match(await advanceUntil(env, card, hasEnded), /is done and verified/);
  const landed = writesFor(cluster, idOf(card)).filter(({ done }) => done);
  assert.deepEqual([landed.length, new Set(landed.map(({ path }) => path)).size], [20, 20]);
});
