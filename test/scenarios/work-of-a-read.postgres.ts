// Counts the statements and calls of `status` and `diagnose` on PostgreSQL, while the bot's clock stands still.
// What a timer writes later, the log of reads and the last targets, is not counted.
import assert from "node:assert/strict";
import { test } from "node:test";
import { startCountingProxy } from "../postgres/counting-proxy.ts";
import { freshDatabase } from "../postgres/fresh.ts";
import { sendCommand } from "../support/chat.ts";
import { idleClock } from "../support/idle-clock.ts";
import { ana, ben, chloe, finn, startTestEnv } from "../support/test-env.ts";

const others = [ben, chloe, finn];

/** Of the first person in a second, and of each further one, who lists Helm's Secrets for themselves. */
const maxCalls = {
  status: { first: 4, further: 0 },
  "diagnose shop/checkout": { first: 26, further: 1 },
  "diagnose production:": { first: 30, further: 1 },
};

test("status and diagnose need no statement, and stay within their calls to the cluster", async (t) => {
  const ends: (() => unknown)[] = [];
  let isStill = false;
  // The bot needs its clock and its database until it has stopped.
  t.after(async () => {
    isStill = false;
    for (const end of ends) await end();
  });
  const proxy = await startCountingProxy(await freshDatabase(t));
  const clock = idleClock();
  const testEnv = await startTestEnv({ after: (end) => void ends.push(end) }, { databaseUrl: proxy.url });
  ends.push(clock.stop, proxy.stop);
  const { cluster, slack } = testEnv;
  await testEnv.startBot({ clock });
  clock.run(() =>
    isStill || proxy.isBusy() ? null : `${proxy.writes()} ${slack.calls().length} ${cluster.requests().length}`,
  );
  const workOf = async (text: string, users: readonly string[]) => {
    const before = { statements: proxy.statements.length, calls: cluster.requests().length };
    for (const user of users) assert.match(await sendCommand(testEnv, user, text), /checkout/);
    // The queue polls by the system's clock. Its statements start with a comment.
    const statements = proxy.statements.slice(before.statements).filter((one) => !one.startsWith("--"));
    return { statements: statements.length, calls: cluster.requests().length - before.calls };
  };
  for (const [text, bounds] of Object.entries(maxCalls)) {
    await workOf(text, [ana, ...others]);
    isStill = false;
    await clock.wait(2_000);
    isStill = true;
    const first = await workOf(text, [ana]);
    const further = [await workOf(text, others), await workOf(text, others), await workOf(text, others)];
    // Leases and watches are renewed meanwhile. That adds to one round, and a command's own work to all.
    const least = (part: "statements" | "calls") => Math.min(...further.map((round) => round[part]));
    assert.ok(first.calls <= bounds.first, `${text}: ${first.calls} calls`);
    assert.ok(least("calls") <= bounds.further * others.length, `${text}: ${least("calls")} further calls`);
    assert.equal(least("statements"), 0, text);
  }
});
