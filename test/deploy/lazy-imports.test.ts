// Tests that a library that is loaded with import() has the same exports in the bundle as in the source.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { bundle } from "../../deploy/bundle.ts";

test("a lazily loaded library has its named exports and its default, also if it is CommonJS", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "countersign-bundle-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  await bundle([{ in: "test/deploy/lazy-imports.ts", out: "src/lazy-imports" }], folder);
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  for (const program of ["test/deploy/lazy-imports.ts", join(folder, "src", "lazy-imports.js")])
    assert.equal(String(execFileSync(process.execPath, [program])), '["function","function","function"]', program);
});
