// Tests that a change for a time is never planned as a lasting one.
import assert from "node:assert/strict";
import { test } from "node:test";
import { draft } from "../../../src/changes/drafts/change.ts";
import { noEffects } from "../../../src/core/ports/effects.ts";
import { preparePlan } from "../../../src/dispatch/plan/prepare.ts";
import { codeOf } from "../../approvals/make.ts";
import { commandContext, refusedAs } from "../../commands/make.ts";
import { clustersOf } from "../clusters.ts";

test("outside the running bot, an edit is planned only without a length", async () => {
  const undo = { kind: "none", because: "it changes nothing" };
  const action = {
    name: "set env",
    edits: ["spec"],
    params: {},
    needs: [],
    observe: async () => ({}),
    decide: () => draft({ title: "Set LOG_LEVEL", changes: [], goals: [], undo }),
  };
  const deps = { config: { clusters: [] }, effects: noEffects };
  const plan = (args) =>
    preparePlan(
      deps,
      { clusters: clustersOf(), withAffected: async (plan) => plan },
      { action, args, commandContext, digestKey: "key" },
    );
  assert.equal(codeOf(await plan({})), "not refused");
  assert.match(
    refusedAs(await plan({ for: 3_600_000 })),
    /^bad-argument: Only the running bot can plan a change for a time/,
  );
});
