// F4: tests that the external checkpoint reveals any tampering with the audit log, and that clean logs pass.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { buildRecord } from "../../src/audit/chain.ts";
import { openCheckpoint } from "../../src/audit/checkpoint.ts";
import { verifyAgainst, verifyLog } from "../../src/audit/verify.ts";
import { canonicalJson, digestOf } from "../../src/core/json/digest.ts";
import type { Json } from "../../src/core/json/json.ts";
import { runs } from "../support/property-runs.ts";
import { type Tampered, tamperings } from "../support/tamperings.ts";
import { checkpointAt, eventNumber, linesOf, newSigner } from "./logs.ts";

const signer = newSigner("countersign.dev/log/test");
const size = 16;
const events = Array.from({ length: size }, (_, index) => eventNumber(index));
const lines = linesOf(events);
/** The last one covers the whole log: it is the anchor. */
const anchored = [6, 11, size];
const anchors = anchored.map((at) => checkpointAt(lines, at, signer));

/** Their signatures are looked at once, not at each of the thousands of tamperings. */
const opened = anchors.map((note) => {
  const genuine = openCheckpoint(note, signer);
  assert.ok(genuine.kind === "genuine");
  return genuine.checkpoint;
});

async function mustBeSeen(name: string, tampered: Tampered): Promise<void> {
  const verdict = await verifyAgainst(tampered.lines, { anchors: opened, verifier: signer });
  const of = `${name}: ${verdict.message}`;
  assert.equal(verdict.ok, false, of);
  assert.ok(verdict.firstBad !== null, of);
  if (tampered.exactly === null) assert.ok(verdict.firstBad <= tampered.upTo, `${of} (up to ${tampered.upTo})`);
  else assert.equal(verdict.firstBad, tampered.exactly, of);
}

test("Guarantee (audit): Verification finds every changed, removed, added or reordered entry, and names the first", async () => {
  let seen = 0;
  const wanted = runs(5_000);
  for (let round = 0; seen < wanted; round += 1) {
    for (const [name, tamper] of Object.entries(tamperings({ events, anchored }))) {
      const tampered = tamper(round % size, Math.floor(round / size + round * 7) % size);
      if (tampered === null) continue;
      await mustBeSeen(name, tampered);
      seen += 1;
    }
  }
  assert.ok(seen >= wanted);
});

test("rolling back the log and the checkpoints beside it is seen by whoever holds the newest one", async () => {
  for (let at = 0; at < size; at += 1) {
    const beside = [6, 11].filter((one) => one <= at).map((one) => checkpointAt(lines, one, signer));
    const verdict = await verifyLog({
      lines: lines.slice(0, at),
      checkpoints: [...beside, anchors[2] ?? ""],
      verifier: signer,
    });
    assert.equal(verdict.ok, false);
    assert.equal(verdict.firstBad, anchored.findLast((one) => one <= at) ?? 0);
    assert.match(verdict.message, new RegExp(`ends after ${at} entries, but a signed checkpoint covers 16`));
  }
});

test("the heads of two logs swapped, and a head signed by another key, are seen", async () => {
  const other = linesOf(events.map((event) => ({ ...event, channel: "C9" })));
  const foreign = newSigner(signer.name);
  for (const at of [6, 11, size]) {
    const swapped = await verifyLog({ lines, checkpoints: [checkpointAt(other, at, signer)], verifier: signer });
    assert.equal(swapped.ok, false);
    const resigned = await verifyLog({ lines, checkpoints: [checkpointAt(lines, at, foreign)], verifier: signer });
    assert.equal(resigned.ok, false);
    assert.match(resigned.message, /is invalid: it is not signed by/);
  }
});

test("two genuine checkpoints of one size with different roots are seen, whichever log is shown", async () => {
  const other = linesOf(events.map((event) => ({ ...event, channel: "C9" })));
  const both = [checkpointAt(lines, size, signer), checkpointAt(other, size, signer)];
  for (const shown of [lines, other]) {
    assert.equal((await verifyLog({ lines: shown, checkpoints: both, verifier: signer })).ok, false);
  }
});

test("200 clean logs raise no alarm", async () => {
  for (let log = 0; log < 200; log += 1) {
    const records = linesOf(Array.from({ length: 1 + (log % 40) }, (_, index) => eventNumber(index, { log })));
    const at = 1 + ((log * 7) % records.length);
    const checkpoints = [at, records.length].map((one) => checkpointAt(records, one, signer));
    const verdict = await verifyLog({ lines: records, checkpoints, verifier: signer });
    assert.ok(verdict.ok, verdict.message);
    assert.equal(verdict.vouched, records.length);
  }
});

test("a log without a checkpoint is not called whole; one that outgrew its checkpoints says how much is open", async () => {
  const none = await verifyLog({ lines, checkpoints: [], verifier: signer });
  assert.deepEqual(
    [none.ok, none.message],
    [
      false,
      "Not verifiable yet: there is no signed checkpoint. The first one follows within a minute of the bot's first start.",
    ],
  );
  const some = await verifyLog({ lines, checkpoints: anchors.slice(0, 2), verifier: signer });
  assert.equal(some.ok, true);
  assert.match(some.message, /16 entries are intact, and 2 signed checkpoints cover 11 of them. The last 5 are newer/);
});

test("law: a record's hash covers all that it says, and the same event gives the same record", async () => {
  const json = fc.dictionary(fc.string(), fc.oneof(fc.string({ unit: "binary" }), fc.integer(), fc.boolean()));
  await fc.assert(
    fc.property(json, json, fc.nat(), (details, other, at) => {
      const head = { size: 3, hash: digestOf("before") };
      const one = buildRecord({ ...eventNumber(1), details }, head, at);
      assert.deepEqual(buildRecord({ ...eventNumber(1), details }, head, at), one);
      const { hash, ...rest } = one;
      assert.equal(digestOf(rest as unknown as Json), hash);
      const [again = ""] = linesOf([{ ...eventNumber(1), details }], head);
      assert.equal(canonicalJson(JSON.parse(again) as Json), again);
      assert.equal(JSON.parse(again).previous, head.hash);
      const differs = canonicalJson(details) !== canonicalJson(other);
      if (differs) assert.notEqual(buildRecord({ ...eventNumber(1), details: other }, head, at).hash, hash);
      assert.notEqual(buildRecord({ ...eventNumber(1), details }, head, at + 1).hash, hash);
    }),
    { numRuns: 60 },
  );
});

test("control characters stand in the record as JSON escapes", () => {
  const [line = ""] = linesOf([eventNumber(0)]);
  assert.ok(line.includes("\\u0007"));
  // biome-ignore lint/suspicious/noControlCharactersInRegex: that there are none is the point
  assert.doesNotMatch(line, /[\u0000-\u001f]/);
});
