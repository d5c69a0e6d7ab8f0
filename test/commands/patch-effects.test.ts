// Tests that a patch tells the policy the arguments of the verb whose effect it has.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sameEffects } from "../../src/commands/cluster/patches/same-effect.ts";
import type { PreviewedChange } from "../../src/core/records/object-change.ts";

test("a rule on the arguments of switch, sync or promote sees those of a patch", () => {
  for (const [resource, group, after, effect] of [
    ["services", "", { spec: { selector: { track: "green" } } }, { verb: "switch", args: { label: "track=green" } }],
    ["applications", "argoproj.io", { operation: { sync: { revision: "v2" } } }, { verb: "sync", args: { to: "v2" } }],
    ["rollouts", "argoproj.io", { spec: { strategy: { canary: {} } } }, { verb: "promote", args: { full: "" } }],
  ] as const) {
    const change = { object: { kind: { resource, group } }, before: {}, after } as unknown as PreviewedChange;
    assert.deepEqual(sameEffects(change, "").at(-1), effect);
  }
});
