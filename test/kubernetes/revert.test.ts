// Tests how one write is taken back from an object that others may have changed since.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { listAltered } from "../../src/kubernetes/compare-sent.ts";
import { revert } from "../../src/kubernetes/revert.ts";
import { runs } from "../support/property-runs.ts";

const values = fc.dictionary(fc.constantFrom("A", "B", "C", "D"), fc.constantFrom("1", "2"));
const toObject = (data) => ({ data: { ...data }, env: Object.entries(data).map(([name, value]) => ({ name, value })) });

test("the write's fields get their old values, and a later field stays, in maps and in named lists", async () => {
  const property = fc.property(values, values, (before, after) => {
    const states = { before: toObject(before), after: toObject(after) };
    assert.deepEqual(revert({ ...states, live: states.after }), states.before);
    assert.deepEqual(
      revert({ ...states, live: toObject({ ...after, LATER: "3" }) }),
      toObject({ ...before, LATER: "3" }),
    );
  });
  await fc.assert(property, { numRuns: runs(500) });
});

test("a list without names goes back whole, but only if the write changed it", () => {
  const live = { args: ["new", "later"] };
  assert.deepEqual(revert({ before: { args: ["old"] }, after: { args: ["new"] }, live }), { args: ["old"] });
  assert.deepEqual(revert({ before: { args: ["new"], a: 1 }, after: { args: ["new"] }, live }), { ...live, a: 1 });
});

test("defaults and other spellings alter nothing, and a further argument or item does", () => {
  const sent = { cpu: 0.5, paused: false, args: ["a"], containers: [{ name: "app" }] };
  const stored = { cpu: "500m", args: ["a"], containers: [{ name: "app", imagePullPolicy: "Always" }] };
  assert.deepEqual(listAltered(sent, stored, "same-length"), []);
  assert.deepEqual(listAltered(sent, { ...stored, cpu: "5", args: ["a", "b"] }, "extended"), ["cpu", "args"]);

  const injected = { ...stored, containers: [{ name: "proxy" }, ...stored.containers] };
  assert.deepEqual(listAltered(sent, injected, "extended"), []);
  assert.deepEqual(listAltered(sent, injected, "same-length"), ["containers"]);
});
