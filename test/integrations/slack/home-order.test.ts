// Tests that the Home tab ends with the latest rendering, however long an earlier one takes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { message } from "../../../src/core/messages/message.ts";
import { handleHome } from "../../../src/integrations/slack/receive/home-tab.ts";
import { ANA, BEN, realClock } from "../../support/slack-harness.ts";

/** The first rendering is held, and Ana opens her tab twice more meanwhile. */
async function openThreeTimes() {
  const first = Promise.withResolvers();
  const published = [];
  let count = 0;
  const home = async () => {
    count += 1;
    const text = `rendering ${count}`;
    if (count === 1) await first.promise;
    return message("home", [{ kind: "heading", text }]);
  };
  const call = async (_method, { view }) => void published.push(/rendering \d/.exec(JSON.stringify(view))?.[0]);
  const slack = {
    clock: realClock,
    home: { teamId: "T0TEAM001" },
    surface: { home },
    clients: { lookup: { call } },
    homeUpdates: new Map(),
  };

  const updates = [];
  for (const user of [ANA, ANA, ANA]) {
    updates.push(handleHome(slack, user));
    await setImmediate();
  }
  return { slack, first, published, ended: Promise.allSettled(updates) };
}

test("a slow rendering of Home does not replace a later one, and those that wait share one", async () => {
  const { slack, first, published, ended } = await openThreeTimes();

  first.resolve();
  await ended;

  assert.deepEqual(published, ["rendering 1", "rendering 2"]);
  assert.equal(slack.homeUpdates.size, 0);
});

test("a rendering of Home that fails does not hold back the next", async () => {
  const { first, published, ended } = await openThreeTimes();

  first.reject(new Error("the store is away"));
  await ended;

  assert.deepEqual(published, ["rendering 2"]);
});

test("nobody waits for another person's Home", async () => {
  const { slack, first, published, ended } = await openThreeTimes();

  await handleHome(slack, BEN);
  assert.deepEqual(published, ["rendering 2"]);

  first.resolve();
  await ended;
});
