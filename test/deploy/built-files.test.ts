// Tests that built code means the same in ASCII, and when a build counts as up to date.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { runInThisContext } from "node:vm";
import { inAscii } from "../../deploy/ascii.ts";
import { isUpToDate } from "../../deploy/up-to-date.ts";

test("code in ASCII gives the same values", () => {
  const code = String.raw`/* € */ [/^[€-₿]$/.test("₹"), /^[😀]$/u.test("😀"), /^\€$/.test("€"), /^\\€$/.test("\\€")]`;
  assert.match(inAscii(code), /^[ -~]+$/);
  assert.deepEqual(runInThisContext(inAscii(code)), [true, true, true, true]);
  assert.equal(runInThisContext(inAscii("String.raw`€`")), "€");
});

test("a build is out of date if it is missing, or a source was changed or deleted after it", (t) => {
  const root = mkdtempSync(join(tmpdir(), "countersign-built-"));
  t.after(() => rmSync(root, { recursive: true, force: true }));
  const date = (file: string, seconds: number) => utimesSync(join(root, file), seconds, seconds);
  mkdirSync(join(root, "src"));
  writeFileSync(join(root, "src/a.ts"), "");
  for (const file of ["src", "src/a.ts"]) date(file, 1);
  assert.equal(isUpToDate(root, "built"), false);
  writeFileSync(join(root, "built"), "");
  date("built", 2);
  assert.equal(isUpToDate(root, "built"), true);
  date("src/a.ts", 3);
  assert.equal(isUpToDate(root, "built"), false);
  rmSync(join(root, "src/a.ts"));
  assert.equal(isUpToDate(root, "built"), false);
});
