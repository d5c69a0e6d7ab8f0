// Tests that a deletion which 868c6e6 left waiting goes on, unless the objects that it affects need more.
import assert from "node:assert/strict";
import { test } from "node:test";
import { namespace } from "../../demo/cluster/seed/workload.ts";
import { workload } from "../dispatch/affected/objects.ts";
import { approve, idOf, requestChange, waitForCardText } from "../support/chat.ts";
import { startProgram } from "../support/program.ts";
import { until, writesFor } from "../support/scenario-steps.ts";
import { ana, ben, eve, finn, startTestEnv } from "../support/test-env.ts";
import { programOf } from "./program.ts";
import { releaseIn } from "./releases.ts";

const rules = `  rules:
    - { name: ledger, when: { actions: change, names: ledger }, approvals: { count: 1, from: security } }
`;

test("a waiting deletion keeps its vote, and asks only for what its contents add", async (t) => {
  const config = (text) => text.replace("kinds: namespace", "kinds: node").replace("  rules:\n", rules);
  const testEnv = await startTestEnv(t, { config });
  for (const one of [namespace("spare", {}), namespace("books", {}), workload("spare/old"), workload("books/ledger")])
    testEnv.cluster.objects.put(one);
  const earlier = await startProgram(t, testEnv, await programOf(t, releaseIn("868c6e6")));
  const spare = await requestChange(testEnv, ana, "delete namespace/spare");
  const books = await requestChange(testEnv, ana, "delete namespace/books");
  for (const card of [spare, books]) await approve(testEnv, ben, card);
  await earlier.stop();
  await testEnv.startBot();
  for (const card of [spare, books]) await approve(testEnv, finn, card);
  await waitForCardText(testEnv, spare, /is done and verified/);
  await until(testEnv, books, /deployment ledger/);
  assert.deepEqual(writesFor(testEnv.cluster, idOf(books)), []);
  await approve(testEnv, eve, books);
  await waitForCardText(testEnv, books, /is done and verified/);
});
