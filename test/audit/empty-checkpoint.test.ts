// Tests that verification holds a log to a checkpoint of size zero too.
import assert from "node:assert/strict";
import { test } from "node:test";
import { signCheckpoint } from "../../src/audit/checkpoint.ts";
import { leafHash } from "../../src/audit/tree.ts";
import { verifyLog } from "../../src/audit/verify.ts";
import { checkpointAt, eventNumber, linesOf, newSigner } from "./logs.ts";

const signer = newSigner("countersign.dev/log/test");
const lines = linesOf([0, 1, 2].map((index) => eventNumber(index)));
const verify = (...checkpoints: readonly string[]) => verifyLog({ lines, checkpoints, verifier: signer });

test("a checkpoint of the empty log must have the empty log's root", async () => {
  const whole = checkpointAt(lines, 3, signer);
  assert.ok((await verify(checkpointAt(lines, 0, signer), whole)).ok);
  const { ok, records, message } = await verify(signCheckpoint({ size: 0, root: leafHash("other") }, signer), whole);
  assert.deepEqual({ ok, records }, { ok: false, records: 0 });
  assert.match(message, /^The log does not match its checkpoint of 0 entries/);
});
