// Plays good changes on a bad day, and bad changes that look quiet, through the check after a change.
import assert from "node:assert/strict";
import { test } from "node:test";
import { bad } from "./stories/bad.ts";
import { good } from "./stories/good.ts";
import { play } from "./stories/play.ts";
import { together } from "./stories/together.ts";

const changedAt = Date.UTC(2026, 2, 2, 12);

test("Guarantee (execution): A good change is not undone for trouble that began before it, has passed, or has another cause", async (t) => {
  assert.ok(good.every(({ ends }) => ends !== "undone"));
  for (const story of good) await t.test(story.name, () => play(story, { changedAt }));
});

test("Guarantee (execution): A bad change is undone or its requester is told, and it is never called unchanged or better", async (t) => {
  assert.ok(bad.every(({ ends }) => ends === "undone" || ends === "told"));
  for (const story of bad) await t.test(story.name, () => play(story, { changedAt }));
});

test("Guarantee (execution): The bot undoes a change only if no other change or outage explains the harm", async (t) => {
  for (const story of together) await t.test(story.name, () => play(story, { changedAt }));
});
