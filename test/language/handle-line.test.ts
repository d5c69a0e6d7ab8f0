// Tests which lines are taken as they stand, and not as a script or a question.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../src/core/refusal.ts";
import { handle } from "../../src/language/handle-line.ts";
import { fakeHandling, inputOf } from "../dispatch/fake-handling.ts";

test("a here-document opens the manifest's form if it is typed, and not if a form or an agent sends it", async () => {
  const script = "kubectl apply -f - <<EOF\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: flags\nEOF";
  const handling = { ...fakeHandling(), credentialsIn: async () => [] };
  const answerTo = async (surface) => (await handle(handling, inputOf(script, { surface }))).kind;

  assert.equal(await answerTo("slash"), "form");
  assert.equal(await answerTo("form"), "refusal");
  assert.equal(await answerTo("agent"), "refusal");
});

test("an exact command looks up its channel once, and not again to find an incident to ask about", async (t) => {
  const handling = fakeHandling();
  const blocked = refuse("audit-unavailable", "All changes are refused.", "Try again.");
  Object.assign(handling.deps, { checkChangesAllowed: () => blocked });
  const channel = t.mock.method(handling.deps.people, "channel");

  const reply = await handle(handling, inputOf("halt because it gets worse"));
  assert.deepEqual(reply, { kind: "refusal", refusal: blocked });
  assert.equal(channel.mock.callCount(), 1);
});
