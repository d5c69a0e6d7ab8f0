// Tests every way of asking the program for its version.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { detectCommit, shortCommit } from "../../src/app/commit.ts";
import { runCli } from "./capture.ts";

const { version } = JSON.parse(readFileSync("package.json", "utf8")) as { readonly version: string };
const commit = detectCommit(process.cwd()) ?? assert.fail("These tests need a Git checkout, or an archive of one.");
const printed = (line: string) => ({ code: 0, out: `${line}\n`, err: "" });

for (const word of ["--version", "-v", "-V", "version"])
  test(`countersign ${word}`, async () =>
    assert.deepEqual(await runCli([word]), printed(`countersign ${version} (commit ${shortCommit(commit)})`)));

test("a script gets the whole commit, and an image tag with the commit", async () => {
  assert.deepEqual(await runCli(["version", "--commit"]), printed(commit));
  assert.deepEqual(await runCli(["version", "--image-tag"]), printed(`${version}-${shortCommit(commit)}`));
});

test("a misspelt flag prints nothing that a script could take for a tag", async () => {
  const { code, out, err } = await runCli(["version", "--tag"]);
  assert.deepEqual([code, out], [2, ""]);
  assert.match(err, /--commit \| --image-tag/);
});
