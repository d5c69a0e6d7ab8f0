// Tests that `npm run package` never packs a package without the built program.
import assert from "node:assert/strict";
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { pack } from "../../deploy/package.ts";

test("nothing is packed where the program was not built", (t) => {
  const directory = mkdtempSync(join(tmpdir(), "countersign-pack-"));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  copyFileSync("package.json", join(directory, "package.json"));
  assert.throws(() => pack(directory, []), /There is no dist\/src\/cli\.js to pack/);
  assert.equal(existsSync(join(directory, "countersign-0.1.0.tgz")), false);
  mkdirSync(join(directory, "dist", "src"), { recursive: true });
  writeFileSync(join(directory, "dist", "src", "cli.js"), "");
  assert.equal(pack(directory, []), "countersign-0.1.0.tgz");
  assert.ok(existsSync(join(directory, "countersign-0.1.0.tgz")));
});
