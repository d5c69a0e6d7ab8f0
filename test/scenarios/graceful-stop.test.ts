// Tests that a bot stopped mid-request releases its remaining work at once, and that the work is done once.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { test } from "node:test";
import type { RequestEntry } from "../../demo/cluster/request-log.ts";
import { hashRecord } from "../../src/audit/chain.ts";
import type { RequestId } from "../../src/core/ids.ts";
import type { Request } from "../../src/core/records/request.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { openStore } from "../../src/store/open.ts";
import { silent } from "../store/samples.ts";
import {
  approve,
  cardOf,
  idOf,
  messageText,
  oneApproval,
  requestChange,
  requestIn,
  waitForCardText,
} from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { faultOnce, holdDuring } from "../support/scenario-steps.ts";
import { ana, ben, startTestEnv, type TestEnv, writesOf } from "../support/test-env.ts";
import { untilQuiet } from "../support/work-in-flight.ts";

const settings = (name: string) =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}, namespace: shop}\ndata: {value: x}\n`;
const isCreation = ({ method, path, query }: RequestEntry): boolean =>
  method !== "GET" && path.includes("/configmaps/") && !query.has("dryRun");

/** As the stopped bot left it, and when its jobs are due. */
async function left(
  testEnv: TestEnv,
  id: string,
): Promise<{ readonly request: Request; readonly due: readonly string[] }> {
  const directory = join(testEnv.directory, "data");
  const how = { directory, random: randomBytes, seal: hashRecord };
  const store = await openStore({ ...how, clock: systemClock, log: silent });
  try {
    const request = await store.requests.get(id as RequestId);
    assert.ok(request !== null);
    // The clock of these tests is ahead of the machine's; a lease that is over ends before it.
    const jobs = await store.jobs.due(request.execution?.leaseUntil ?? 0, 100);
    return { request, due: jobs.map(({ kind }) => kind) };
  } finally {
    await store.close();
  }
}

async function asked(testEnv: TestEnv): Promise<string> {
  const { slack } = testEnv;
  await slack.as(ana).command("#general", "/ops", "apply");
  await slack.waitForModal(ana);
  await slack.as(ana).submit({ manifest: ["one", "two", "three"].map(settings).join("---\n") });
  const words = () => messageText({ text: "", blocks: slack.openModalOf(ana)?.view.blocks as never });
  return slack.waitUntil(() => (/r-[0-9a-z]{7}/.test(words()) ? words() : undefined), "an answer", 60_000);
}

test("an execution that takes longer than the stop waits is handed over between two changes, and gone on with at once", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const clock = new JumpClock();
  const bot = await testEnv.startBot({ clock });
  const card = await cardOf(testEnv, requestIn(await asked(testEnv)));
  const approved = Promise.withResolvers<void>();
  const first = holdDuring({ cluster: testEnv.cluster, clock }, isCreation, async () => {
    await approved.promise;
    const stopped = bot.stop();
    await untilQuiet(1_000);
    // By the time that the second one arrives the bot has long been stopping.
    faultOnce(testEnv.cluster, isCreation, { slowMs: 1 }, () => clock.jump(6_000));
    return { stopped };
  });
  await approve(testEnv, ben, card);
  approved.resolve();
  await (await first).stopped;
  assert.equal(writesOf(testEnv.cluster).length, 2);
  const { request, due } = await left(testEnv, idOf(card));
  assert.equal(request.state, "executing");
  assert.ok((request.execution?.leaseUntil ?? 0) <= clock.now(), "nobody waits for its lease");
  assert.ok(due.includes("recover"));
  await testEnv.startBot({ clock });
  await waitForCardText(testEnv, card, /is done and verified/);
  assert.equal(writesOf(testEnv.cluster).length, 3);
});

test("a result that is still watched is handed over", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval, podReadyMs: 60_000 });
  const clock = new JumpClock();
  const bot = await testEnv.startBot({ clock });
  const card = await requestChange(testEnv, ana, "restart cart because of a leak");
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /being checked/);
  await bot.stop();
  const { request, due } = await left(testEnv, idOf(card));
  assert.equal(request.state, "verifying");
  assert.ok((request.execution?.leaseUntil ?? 0) <= clock.now());
  assert.ok(due.includes("recover"));
});
