// Tests that nobody is mentioned or reminded for a request that expired while the bot was down.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { message } from "../../src/core/messages/message.ts";
import { postTo } from "../../src/core/records/outbox.ts";
import { dayMs, minuteMs } from "../../src/core/time/duration.ts";
import { temporaryStore } from "../store/samples.ts";
import { idOf, requestChange } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { errorsOf, until, waitForRecord, withFastTime } from "../support/scenario-steps.ts";
import { ana, startTestEnv } from "../support/test-env.ts";

test("overdue reminders, notifications and queued mentions of an expired request reach nobody", async (t) => {
  const config = (text: string) =>
    text.replace(
      "from: [payments-leads, platform]",
      "$&\n        escalateTo: security\n        notifyGroups: security",
    );
  const testEnv = await startTestEnv(t, { config });
  const { slack } = testEnv;
  const clock = new JumpClock();
  await testEnv.startBot({ clock, pace: noRateLimit });
  const card = await requestChange(testEnv, ana, "restart shop/payments");
  const id = idOf(card);
  await waitForRecord(testEnv, id, "request.posted");
  await testEnv.stopBot();

  const recorded = (await testEnv.records()).filter(({ request }) => request === id).length;

  // What a process leaves that is killed before it has sent them.
  const store = await temporaryStore(t, { clock, directory: join(testEnv.directory, "data") });
  await store.transact(async (tx) => {
    await tx.outbox.put(postTo(card.channel, `ask:${id}:99`, message("You can approve it.", [])));
    await tx.jobs.put({ id: `tell:${id}:again`, kind: "tell", request: id, dueAt: clock.now() });
    // Overdue jobs run side by side. Here the one that records the expiry comes last.
    const at = clock.now() + 7 * dayMs + minuteMs;
    for (const job of await tx.jobs.listDue({ kinds: ["expire"], by: at, limit: 10 })) {
      await tx.jobs.claim([job.id], { by: "test", until: at, now: job.dueAt });
      await tx.jobs.postpone(job.id, "test", { at, failures: 0 });
    }
  });
  await store.close();
  const before = slack.calls().length;
  clock.jump(7 * dayMs);
  await testEnv.startBot({ clock, pace: noRateLimit });
  // Whatever was queued for the channel before it has been sent by then.
  const later = await requestChange(testEnv, ana, "restart shop/search");
  await testEnv.idle();
  clock.jump(minuteMs);
  await withFastTime(clock, until(testEnv, card, /expired/));
  await testEnv.stopBot();

  const posted = slack
    .calls()
    .slice(before)
    .filter(({ method }) => method === "chat.postMessage");
  const texts = posted
    .map(({ args }) => String(args.text))
    .filter((text) => !text.includes(idOf(later)) && !/search/.test(text));
  assert.deepEqual(
    texts.filter((text) => /can approve|needs|waits? for you|^Restart .*payments.*waits/i.test(text)),
    [],
  );
  const codes = (await testEnv.records()).filter(({ request }) => request === id).map(({ code }) => code);
  assert.deepEqual(codes.slice(recorded), ["request.expired"]);
  assert.deepEqual(errorsOf(testEnv), []);
});
