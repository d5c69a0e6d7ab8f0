// Tests when the policy is asked about a commit as it would be about `apply`.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../../../src/core/json/json.ts";
import { equivalentCommands } from "../../../../src/features/git/plan/same-as.ts";
import { changeFrom, clustersWith, deployment } from "./samples.ts";

function verbsFor(after: JsonObject, isAtPlace: boolean): readonly string[] {
  const change = { objects: [changeFrom(deployment(2), after)], waiting: { commits: [], objects: [] } };
  return equivalentCommands(change, { syncs: [], isAtPlace }, clustersWith([])).map(({ verb }) => verb);
}

test("a commit at a configured place counts as apply only if it changes more than the release", () => {
  assert.deepEqual(verbsFor(deployment(3, { paused: true }), true), ["apply"]);
  assert.deepEqual(verbsFor(deployment(3), true), []);
});

test("a commit at a place that the bot has found does not count as apply", () => {
  assert.deepEqual(verbsFor(deployment(3, { paused: true }), false), []);
});
