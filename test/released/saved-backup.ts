// Tests that the backups that past releases wrote themselves are verified and restored by the current program.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { entriesOf, type Install, restoredOf } from "../cli/backup/contract.ts";
import { copyKeys, filesIn, installation, unpackDemo } from "../cli/backup/installation.ts";
import { earlyReleases, releases } from "./releases.ts";

export function testSavedBackups(store: string, install: Install): void {
  for (const release of releases.filter((one) => !earlyReleases.includes(one)))
    test(`${release.name}: the backup that it wrote verifies, and is restored into ${store}`, async (t) => {
      const [saved, here] = [installation(t), await install(t)];
      const file = join(release.directory, "countersign.backup");
      unpackDemo(release, saved);
      copyKeys(saved, here);
      const entries = await entriesOf(saved);
      assert.match(await here.ok("backup", "--verify", file), new RegExp(`${entries} entries`));
      assert.match(await here.ok("restore", file), /accepted configuration is included.*fit the backup/s);
      const requests = "SELECT id, state, body FROM requests";
      assert.deepEqual(new Set(await here.rows(requests)), new Set(await saved.rows(requests)));
      assert.deepEqual(filesIn(here.checkpoints), filesIn(saved.checkpoints));
      assert.equal((await restoredOf(here))?.entries, entries);
      await (await here.open()).close();
      assert.match(await here.ok("audit", "verify"), new RegExp(`${entries} entries are intact`));
    });
}
