// Tests that the card names a broken StatefulSet pod that blocks its own fix, and offers to delete it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { DEMO_BROKEN_IMAGES } from "../../demo/cluster/seed/demo.ts";
import { statefulSet } from "../../demo/cluster/seed/workload.ts";
import type { Message } from "../../demo/slack/records.ts";
import { numberAt } from "../../src/core/json/json.ts";
import { minuteMs } from "../../src/core/time/duration.ts";
import { podState } from "../../src/kubernetes/pod-state.ts";
import { approve, oneApproval } from "../support/chat.ts";
import { timedSteps } from "../support/for-a-time.ts";
import { pressLabel } from "../support/incidents.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { pause } from "../support/pause.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ask, errorsOf, idOf, until, withFastTime } from "../support/scenario-steps.ts";
import { ana, ben, finn, startTestEnv, type TestEnv } from "../support/test-env.ts";
import { cardSaying, crashOnePod } from "../support/undo-if-worse.ts";

const good = "registry.acme.example/shop/ledger:v1";

test("a rollout that waits for a broken pod says so, and the pod is deleted from the card", async (t) => {
  const testEnv = await startTestEnv(t);
  const { objects } = testEnv.cluster;
  const release = (image: string) => objects.put(statefulSet({ namespace: "shop", name: "ledger", image }));
  const states = () =>
    objects
      .list("Pod", "shop")
      .filter(({ metadata }) => metadata.name.startsWith("ledger-"))
      .map((pod) => podState(JSON.parse(JSON.stringify(pod))).trouble?.reason ?? "well");
  const become = async (...wanted: readonly string[]) => {
    while (states().join() !== wanted.join()) await setTimeout(20);
  };
  release(good);
  await become("well", "well");
  release(DEMO_BROKEN_IMAGES[0] ?? "");
  await become("well", "Error");
  await testEnv.startBot();

  const card = await ask(testEnv, `set image sts/ledger *=${good} because v2 is broken`, "ledger");
  for (const voter of [ben, finn]) await testEnv.vote(voter, card, "approve");
  const stuck = await until(testEnv, card, "ledger-1");
  assert.match(JSON.stringify(stuck.blocks), /is broken, and its StatefulSet replaces it only once it is deleted/);
  await testEnv.press(ana, card, "run-command");
  const deletion = await testEnv.card(
    (one) => one.text.includes("Delete Pod ledger-1") && one.text.includes("waits to be approved"),
  );
  assert.match(JSON.stringify(deletion.blocks), new RegExp(`${idOf(card)} waits for it`));
  for (const voter of [ben, finn]) await testEnv.vote(voter, deletion, "approve");
  const done = await until(testEnv, card, "is done and verified");
  assert.doesNotMatch(JSON.stringify(done.blocks), /its StatefulSet replaces/);
  assert.deepEqual(callsIn(testEnv), []);
  assert.deepEqual(errorsOf(testEnv), []);
});

const callsIn = ({ slack }: TestEnv): readonly Message[] =>
  ["#platform-approvals", "#general"]
    .flatMap((channel) => slack.messages(channel))
    .filter(({ text }) => text.includes("can't finish without you"));

for (const [what, suffix] of [
  ["undo", "--undo-if-worse"],
  ["return", "for 5m"],
] as const)
  test(`an automatic ${what} that waits for a broken pod calls the requester and the approvers at once, and once`, async (t) => {
    const testEnv = await startTestEnv(t, { config: oneApproval });
    const { objects } = testEnv.cluster;
    objects.put(statefulSet({ namespace: "shop", name: "ledger", image: good }));
    const ledger = { kind: "StatefulSet", namespace: "shop", name: "ledger" };
    while (numberAt(objects.get(ledger), 0, "status", "availableReplicas") < 2) await pause();
    const clock = new JumpClock();
    await testEnv.startBot({ clock, pace: noRateLimit });
    const { run, pass } = timedSteps(testEnv, clock);

    const card = await run(`set env shop/sts/ledger MODE=fast ${suffix}`);
    crashOnePod(testEnv, "ledger");
    const isCalled = (user: string) => callsIn(testEnv).some((call) => JSON.stringify(call.blocks).includes(user));
    await withFastTime(
      clock,
      testEnv.slack.waitUntil(() => (isCalled(ana) && isCalled(ben)) || undefined, "the calls", 60_000),
    );
    const calls = callsIn(testEnv);
    const [call = assert.fail()] = calls;
    assert.match(call.text, new RegExp(`The ${what} of ${idOf(card)} .* Pod ledger-1 must be deleted`));

    await testEnv.stopBot();
    await testEnv.startBot({ clock, pace: noRateLimit });
    await pass(minuteMs);
    await testEnv.idle();
    assert.equal(callsIn(testEnv).length, calls.length);

    await pressLabel(testEnv, ana, call, "Plan to delete the broken pod");
    const deletion = await testEnv.card(({ text }) =>
      /Delete Pod ledger-1.*waits|waits.*Delete Pod ledger-1/.test(text),
    );
    await approve(testEnv, ben, deletion);
    await withFastTime(clock, cardSaying(testEnv, card, /(Undone|Returned) and verified/));
    assert.deepEqual(errorsOf(testEnv), []);
  });
