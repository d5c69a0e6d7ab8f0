// Tests that a walk in steps gives the same result at once and in slices, and that slices let other work run.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { withPace } from "../../src/core/async/event-loop.ts";
import { atOnce, inSlices } from "../../src/core/async/steps.ts";
import { canonicalJson } from "../../src/core/json/digest.ts";
import { canonicalJsonSteps } from "../../src/core/json/json-steps.ts";
import { maskStored, maskStoredSteps } from "../../src/core/secrets/mask-by-origin.ts";
import { knownSecrets } from "../../src/kubernetes/redact-known.ts";
import { runs } from "../support/property-runs.ts";

/** With slices of no length, each chance to pause is taken. */
async function countPauses<T>(work: () => Promise<T>): Promise<{ result: T; pauses: number }> {
  let pauses = 0;
  const pause = async (): Promise<void> => {
    pauses += 1;
  };
  const result = await withPace({ sliceMs: 0, yield: pause }, work);
  return { result, pauses };
}

test("canonical JSON in steps is the same text, so fingerprints of stored plans still match", async () => {
  const sameText = fc.property(fc.jsonValue(), async (value) => {
    assert.equal(atOnce(canonicalJsonSteps(value)), canonicalJson(value));
    assert.equal(await inSlices(() => canonicalJsonSteps(value)), canonicalJson(value));
  });
  await fc.assert(sameText, { numRuns: runs(500) });
});

test("secrets are hidden in slices as they are at once, with a pause after each value", async () => {
  const settings = Array.from({ length: 100 }, (_, index) => [`setting${index}`, "a copy of correct-horse"]);
  const secret = { kind: "Secret", stringData: { key: "correct-horse" } };
  const values = { flat: Object.fromEntries(settings), args: ["--password", "hunter2hunter2"], extra: [secret] };
  const key = new Uint8Array(32);

  const masked = await countPauses(() => inSlices(() => maskStoredSteps(values, () => "***")));
  assert.deepEqual(
    masked.result,
    maskStored(values, () => "***"),
  );
  assert.doesNotMatch(JSON.stringify(masked.result), /hunter2/);

  const hidden = await countPauses(() => knownSecrets(key).hideInSlices(values));
  assert.deepEqual(hidden.result, knownSecrets(key).hide(values));
  assert.doesNotMatch(JSON.stringify(hidden.result), /correct-horse/);

  assert.ok(masked.pauses > settings.length && hidden.pauses > 2 * settings.length);
});
