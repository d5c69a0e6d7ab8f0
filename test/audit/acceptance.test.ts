// Tests which lines of the acceptance file accept a restore, and whether changes stay halted then.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fileAcceptance } from "../../src/audit/acceptance.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";

test("a restore is accepted by its own id, with a halt only if the line asks for one", async (t) => {
  for (const [line, expected] of [
    ["accept a1", [["a1", { halts: false, removesPasskeys: false }]]],
    ["accept a1 halted", [["a1", { halts: true, removesPasskeys: false }]]],
    ["accept a1 halted without-passkeys", [["a1", { halts: true, removesPasskeys: true }]]],
    ["accept b2 halted", []],
  ]) {
    const accepted = [];
    const restores = { waiting: () => ({ id: "a1" }), accept: async (...given) => void accepted.push(given) };
    await fileAcceptance({ file: writeTemporaryFile(t, "accept", `${line}\n`), restores }).takeRestore();
    assert.deepEqual(accepted, expected, line);
  }
});
