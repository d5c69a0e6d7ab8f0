// Checks that this Node's V8 takes the flags that the bot sets after its start. V8 only prints a line for an unknown one.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { promisify } from "node:util";

const source = new URL("../../src/cli/heap-after-start.ts", import.meta.url);

test("V8 takes the flags without a word, and one of them stays set", async () => {
  const script = `
    import { cachedDataVersionTag } from "node:v8";
    import { prepareHeapLater } from "${source}";
    const before = cachedDataVersionTag();
    prepareHeapLater();
    setTimeout(() => console.log(cachedDataVersionTag() === before ? "as before" : "set"), 1_100);`;

  const { stdout, stderr } = await promisify(execFile)(process.execPath, ["--input-type=module", "-e", script]);
  assert.deepEqual({ stdout, stderr }, { stdout: "set\n", stderr: "" });
});
