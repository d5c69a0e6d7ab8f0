// Tests that directory lookups wait for Slack's rate limit up to a deadline, and that single ones precede a burst.
import assert from "node:assert/strict";
import { test } from "node:test";
import { WebAPIRateLimitedError } from "@slack/web-api";
import { toFailure } from "../../../src/integrations/slack/failure.ts";
import { retryingApi } from "../../../src/integrations/slack/retrying-api.ts";
import { manualClock } from "../../store/samples.ts";

const forMs = 45_000;

/** Slack has just asked for a wait of ten seconds, after which it takes a hundred questions a minute. */
async function limited() {
  const clock = manualClock();
  const start = clock.now();
  const asked: string[] = [];
  const api = retryingApi(
    {
      call: async (_method, { user }) => {
        asked.push(String(user));
        if (asked.length === 1) throw new WebAPIRateLimitedError(10);
        return {};
      },
    },
    { clock, forMs },
  );
  const first = api.call("users.info", { user: "first" });
  await settled();
  clock.set(start + 1);
  return { api, asked, first, passes: (ms: number) => clock.set(start + ms) };
}

const settled = () => new Promise(setImmediate);
const names = Array.from({ length: 100 }, (_, index) => `many${index}`);

test("whose turn would come too late is refused at once, and the others are answered in time", async () => {
  const { api, asked, first, passes } = await limited();
  const refused: string[] = [];
  for (const user of names)
    api.call("users.info", { user }).catch((error: unknown) => {
      assert.equal(toFailure(error).kind, "rate-limited");
      refused.push(user);
    });
  await settled();
  // From the tenth second to the 45th, one every 600 ms.
  assert.deepEqual(refused, names.slice(59));
  for (let ms = 10_000; ms <= forMs; ms += 600) {
    passes(ms);
    await settled();
  }
  await first;
  assert.deepEqual(asked.slice(0, 2), ["first", "first"]);
  assert.equal(asked.length + refused.length, 2 + names.length);
});

test("who is asked for alone is answered before a burst that came earlier", async () => {
  const { api, asked, first, passes } = await limited();
  for (const user of names) api.bulk.call("users.info", { user }).catch(() => undefined);
  const alone = api.call("users.info", { user: "alone" });
  await settled();
  passes(10_000);
  await settled();
  passes(10_600);
  await Promise.all([first, alone]);
  assert.ok(asked.indexOf("alone") <= 2, asked.join());
});
