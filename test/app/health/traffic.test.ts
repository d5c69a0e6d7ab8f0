// Tests that in HTTP mode the bot's own posts show whether Slack's requests still arrive.
import assert from "node:assert/strict";
import { test } from "node:test";
import { heard, isUnheard, posted, silent } from "../../../src/app/health/traffic.ts";

const minute = 60_000;

test("posts that nothing answers are noticed, however many follow", () => {
  let traffic = silent(0);
  assert.equal(isUnheard(traffic, 60 * minute), false, "nobody wrote anything");
  for (let now = minute; now <= 4 * minute; now += 10_000) traffic = posted(traffic, now);
  assert.equal(isUnheard(traffic, 3 * minute), false);
  assert.equal(isUnheard(traffic, 3 * minute + 1), true);
  assert.equal(isUnheard(heard(traffic, 4 * minute), 60 * minute), false);
});

test("an event that overtakes the answer to its post counts", () => {
  const traffic = posted(heard(silent(0), 60 * minute), 60 * minute + 500);
  assert.equal(isUnheard(traffic, 90 * minute), false);
});
