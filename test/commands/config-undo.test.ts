// Tests which ConfigMap may get the old values that a stored request has replaced.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readReplacedValues } from "../../src/commands/cluster/config/undo.ts";
import { object, update } from "../dispatch/execute/samples.ts";
import { commandContext, refusedAs } from "./make.ts";

const named = (name) => ({ ...object, name });
const oldValues = [{ key: "level", value: "info" }];

/** The request has changed these ConfigMaps, and has set `keys` of the one that is now called `name`. */
function read(target, { changed = ["logging"], name = "logging", keys = ["level"] } = {}) {
  const plan = {
    changes: changed.map((each) => ({ ...update, object: named(each) })),
    goals: [{ kind: "config", object: named(name), keys }],
    undo: { kind: "command" },
  };
  return readReplacedValues({ get: async () => ({ plan }) }, { request: "r1", target }, commandContext);
}

const assertRefused = async (result) => assert.match(refusedAs(await result), /^no-such-request: /);
const generated = { changed: ["mail-2222222222", "logging-2222222222"], name: "logging-4444444444" };

test("old values go back to their ConfigMap, and not to its copy in a cloned cluster", async () => {
  assert.deepEqual(await read(object), oldValues);
  await assertRefused(read({ ...object, cluster: "staging" }));
});

test("old values of a generated ConfigMap go to any later generation of it", async () => {
  for (const name of ["logging-4444444444", "logging-5555555555"])
    assert.deepEqual(await read({ ...named(name), uid: "u2" }, generated), oldValues);
});

test("old values of a generated ConfigMap go neither to another one nor to one without a hash", async () => {
  for (const name of ["billing-4444444444", "logging"]) await assertRefused(read(named(name), generated));
});

test("a ConfigMap that only changed along with the request's own gets no old values", async () => {
  await assertRefused(read(named("mail-4444444444"), generated));
});

test("a request that changed no key has no old values", async () => {
  await assertRefused(read(object, { keys: [] }));
});
