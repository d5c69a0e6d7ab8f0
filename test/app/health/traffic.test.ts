// Tests that in HTTP mode the bot's own posts show whether Slack's requests still arrive.
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  initialTraffic,
  isEventOverdue,
  trafficAfterInbound,
  trafficAfterPost,
} from "../../../src/app/health/traffic.ts";

const minute = 60_000;

test("posts that nothing answers are noticed, however many follow", () => {
  let traffic = initialTraffic(0);
  assert.equal(isEventOverdue(traffic, 60 * minute), false, "nobody wrote anything");
  for (let now = minute; now <= 4 * minute; now += 10_000) traffic = trafficAfterPost(traffic, now);
  assert.equal(isEventOverdue(traffic, 3 * minute), false);
  assert.equal(isEventOverdue(traffic, 3 * minute + 1), true);
  assert.equal(isEventOverdue(trafficAfterInbound(traffic, 4 * minute), 60 * minute), false);
});

test("an event that overtakes the answer to its post counts", () => {
  const traffic = trafficAfterPost(trafficAfterInbound(initialTraffic(0), 60 * minute), 60 * minute + 500);
  assert.equal(isEventOverdue(traffic, 90 * minute), false);
});
