// Tests what a file may not contain.
import assert from "node:assert/strict";
import { test } from "node:test";
import { files, isIn, sources } from "./graph.ts";

/** These follow the variables of kubectl and of the clouds' libraries, which read the process's environment too. */
const followOthers = [
  "src/integrations/https/proxy-variables.ts",
  "src/integrations/cloud",
  ...["credentials", "kubeconfig.ts", "dispatchers.ts"].map((name) => `src/integrations/kubernetes/${name}`),
];

test("only app, cli, and the choice of a proxy or of credentials read the environment", () => {
  const readers = sources.filter(({ text }) => text.includes("process.env")).map(({ file }) => file);
  assert.deepEqual(
    readers.filter((file) => !isIn(file, ["src/app", "src/cli", "src/cli.ts", ...followOthers])),
    [],
  );
});

test("no escape from the type checker", () => {
  const loophole = /@ts-(ignore|expect-error|nocheck)|\bas any\b(?= *[;,)\]}.]|$)/m;
  const wrong = files.filter(({ file, text }) => loophole.test(text) && file !== "test/architecture/files.test.ts");
  assert.deepEqual(
    wrong.map(({ file }) => file),
    [],
  );
});

test("hooks for each test stand inside a suite: files share a process, where others would run them too", () => {
  const wrong = files.filter(({ file, text }) => file.endsWith(".test.ts") && /^(before|after)Each\(/m.test(text));
  assert.deepEqual(
    wrong.map(({ file }) => file),
    [],
  );
});
