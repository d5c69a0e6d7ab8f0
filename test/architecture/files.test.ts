// Tests the rules that every file follows: its length, its first line, and what it may not contain.
import assert from "node:assert/strict";
import { test } from "node:test";
import { files, isIn, sources } from "./graph.ts";

/** These follow the variables of kubectl and of the clouds' libraries, which read the process's environment too. */
const followOthers = [
  "src/integrations/https/proxy.ts",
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

test("no folder of the source has more than 60 files lying flat", () => {
  const folders = Map.groupBy(sources, ({ file }) => file.slice(0, file.lastIndexOf("/")));
  assert.deepEqual(
    [...folders].filter(([, inside]) => inside.length > 60).map(([folder]) => folder),
    [],
  );
});

test("no object literal is spread into another only to save lines", () => {
  const packed = files.filter(({ text }) => /^\s*\.\.\.\{ \w.* \},$/m.test(text));
  assert.deepEqual(
    packed.map(({ file }) => file),
    [],
  );
});

test("no file is longer than 400 lines", () => {
  const long = files.filter(({ file, text }) => !file.startsWith("test/") && text.split("\n").length > 400);
  assert.deepEqual(
    long.map(({ file }) => file),
    [],
  );
});

test("every file says in its first line what it is for", () => {
  const silent = files.filter(({ text }) => !/^(#!.*\n)?\/\/ \S/.test(text));
  assert.deepEqual(
    silent.map(({ file }) => file),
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
