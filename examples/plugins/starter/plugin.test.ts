// Runs the plugin against its fake server.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkChange, runCommand } from "countersign/plugin/testing";
import { createFake } from "./fake.ts";
import plugin from "./plugin.ts";

test("an enabled flag is listed as on", async () => {
  const fake = createFake();
  const enabled = await runCommand(plugin, "starter enable new-cart", { fake });
  assert.equal(enabled.outcome, "done", enabled.text);
  const listed = await runCommand(plugin, "starter list", { fake });
  assert.match(listed.text, /new-cart\ton/);
});

test("enable is sent once, and is found again after a lost answer", async () => {
  await checkChange(plugin, "starter enable new-cart", { createFake });
});

test("search finds a flag by a part of its name", async () => {
  const found = await runCommand(plugin, "starter search cart", { fake: createFake() });
  assert.match(found.text, /Found: new-cart$/);
});

test("publish follows its job, and a lost answer ends as unknown", async () => {
  await checkChange(plugin, "starter publish", { createFake, leavesNoTrace: true });
});
