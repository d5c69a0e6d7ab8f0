// Tests that SQL which ends in ROLLBACK is planned only as a dry run.
import assert from "node:assert/strict";
import { test } from "node:test";
import { asDryRun, planChange } from "../../../src/dispatch/stages/plan.ts";
import { makePlan } from "../../approvals/make.ts";
import { fakeHandling, resolve } from "../fake-handling.ts";

const typed = await resolve(fakeHandling(), "restart shop/checkout");

/** A feature stands in for the planning of SQL. */
async function outcomeOf(command, input: object): Promise<string> {
  const plan = { ...makePlan("Run SQL"), changes: [{ kind: "effect", effect: "sql", database: {}, input }] };
  const features = [{ route: (_planner, invoked) => ({ invoked, plan }) }];
  return (await planChange({ deps: { ...fakeHandling().deps, features } }, command)).kind;
}

test("a command whose SQL ends in ROLLBACK starts again as a dry run, once", async () => {
  assert.equal(await outcomeOf(typed, {}), "planned");
  assert.equal(await outcomeOf(typed, { endsInRollback: true }), "only-dry-run");
  assert.equal(await outcomeOf(asDryRun(typed), { endsInRollback: true }), "planned");
});

test("an agent's proposal never becomes a dry run", async () => {
  const proposed = { ...typed, input: { ...typed.input, proposal: { key: null, manifest: null } } };
  assert.equal(await outcomeOf(proposed, { endsInRollback: true }), "planned");
});
