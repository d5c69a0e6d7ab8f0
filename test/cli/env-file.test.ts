// Tests reading and writing countersign.env.
import assert from "node:assert/strict";
import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { loadEnvFile, withVariables } from "../../src/cli/env-file.ts";
import { temporaryDirectory } from "../store/samples.ts";

function load(t: TestContext, content: string | Buffer, env: NodeJS.ProcessEnv = {}, mode = 0o600): NodeJS.ProcessEnv {
  const file = join(temporaryDirectory(t), "countersign.env");
  writeFileSync(file, content);
  chmodSync(file, mode);
  loadEnvFile(file, env);
  return env;
}

test("values stand as they are, and the environment wins", (t) => {
  assert.deepEqual(load(t, "# note\n\nA=x#y=$z\nB=file\n", { B: "set" }), { A: "x#y=$z", B: "set" });
});

test("files from Windows give the same values", (t) => {
  for (const content of ["\uFEFFA=1\r\nB=2\r\n", Buffer.from("\uFEFFA=1\r\nB=2", "utf16le")])
    assert.deepEqual(load(t, content), { A: "1", B: "2" });
});

test("what a shell and kubectl would read differently is refused by its line, without its value", (t) => {
  for (const line of [
    'B="hush"',
    "B='hush'",
    "export B=hush",
    "B = hush",
    "B=hush ",
    "B=hush # note",
    "A=hush",
    "hush",
  ])
    assert.throws(
      () => load(t, `A=1\n${line}\n`),
      ({ message }: Error) => message.includes("countersign.env, line 2: ") && !message.includes("hush"),
      line,
    );
});

test("a file that others can read is refused", (t) => {
  assert.throws(() => load(t, "A=1\n", {}, 0o644), /chmod 600/);
});

test("setting variables keeps the other lines", () => {
  const variables = new Map(Object.entries({ A: "2", C: "3" }));
  assert.equal(withVariables("# note\nA=1\n\nB=1\n", variables), "# note\nA=2\n\nB=1\nC=3\n");
  assert.equal(withVariables("", variables), "A=2\nC=3\n");
});
