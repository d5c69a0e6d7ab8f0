// Tests what `npm run package` packs: never a package without the built program, and no links to files that it leaves out.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { pack } from "../../deploy/package.ts";
import { readVersion } from "../../src/app/version.ts";

const packageName = `countersign-${readVersion()}.tgz`;

test("nothing is packed where the program was not built", (t) => {
  const directory = mkdtempSync(join(tmpdir(), "countersign-pack-"));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  copyFileSync("package.json", join(directory, "package.json"));
  assert.throws(() => pack(directory, []), /There is no dist\/src\/cli\.js to pack/);
  assert.equal(existsSync(join(directory, packageName)), false);
  mkdirSync(join(directory, "dist", "src"), { recursive: true });
  writeFileSync(join(directory, "dist", "src", "cli.js"), "");
  assert.equal(pack(directory, []), packageName);
  assert.ok(existsSync(join(directory, packageName)));
});

test("a link to a file that is not packed becomes its path, and other links stay", (t) => {
  const directory = mkdtempSync(join(tmpdir(), "countersign-pack-"));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const kept = "[b](b.md#top) [use](../use) [top](#top) [web](https://example.com/test/) [typo](../../tset/a.ts)";
  const page = `[a.test.ts](../../test/a.test.ts) [the tests](../../test/a.test.ts#L3) ${kept}`;
  const files = { "dist/src/cli.js": "", "test/a.test.ts": "", "docs/use/a.md": page, "docs/use/b.md": "" };
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, file)), { recursive: true });
    writeFileSync(join(directory, file), text);
  }
  copyFileSync("package.json", join(directory, "package.json"));
  const packed = execFileSync("tar", ["-xzOf", join(directory, pack(directory, [])), "package/docs/use/a.md"]);
  assert.equal(String(packed), `\`test/a.test.ts\` the tests (\`test/a.test.ts\` in the source) ${kept}`);
});
