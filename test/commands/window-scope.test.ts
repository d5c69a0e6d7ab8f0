// The places that are offered for an unknown one.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readScope } from "../../src/commands/emergencies/restrictions/freeze-scope.ts";
import { isRefusal } from "../../src/core/refusal.ts";

async function hintFor(more: { readonly needsPlace?: true }): Promise<string> {
  const clusters = { all: () => [{ name: "live", environment: "production" }], get: () => undefined };
  const scope = await readScope(clusters, { verbs: [] }, { places: ["moon"], kinds: [], verbs: [], ...more });
  assert.ok(isRefusal(scope));
  return scope.hint;
}

test("a freeze is offered everything, and an upgrade window is not", async () => {
  assert.equal(await hintFor({}), "Choose production, live or everything.");
  assert.equal(await hintFor({ needsPlace: true }), "Choose production, live.");
});
