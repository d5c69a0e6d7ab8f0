// Tests that `countersign plugin test` passes on the sources that a past release's `plugin new` wrote.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { resolve } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { temporaryDirectory } from "../store/samples.ts";
import { plainEnv } from "../support/installed.ts";
import { releases } from "./releases.ts";
import { hasPlugin, unpackPlugin } from "./saved-servers.ts";

for (const release of releases.filter(hasPlugin))
  test(`${release.name}: the tests of its plugin pass`, async (t) => {
    const folder = unpackPlugin(release, temporaryDirectory(t));
    const env = { ...plainEnv(process.env), NODE_COMPILE_CACHE: resolve("node_modules/.cache/compile") };
    const { stdout } = await promisify(execFile)(process.execPath, ["src/cli.ts", "plugin", "test", folder], { env });
    assert.match(stdout, /pass [1-9]\d*\nℹ fail 0\n/);
  });
