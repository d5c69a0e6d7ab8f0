// Tests every way of asking the program for its version.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { runCli } from "./capture.ts";

const { version } = JSON.parse(readFileSync(new URL("../../package.json", import.meta.url), "utf8")) as {
  readonly version: string;
};

for (const word of ["--version", "-v", "-V", "version"])
  test(`countersign ${word}`, async () =>
    assert.deepEqual(await runCli([word]), { code: 0, out: `countersign ${version}\n`, err: "" }));
