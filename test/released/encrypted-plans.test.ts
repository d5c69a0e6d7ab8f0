// Tests that the upgrade leaves no secret of a past release in the store's files, also after a restore or a kill.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { verbs } from "../../src/commands/index.ts";
import { commandText } from "../../src/dispatch/resolve/command-text.ts";
import { copyKeys, installation } from "../cli/backup/installation.ts";
import { loseKey } from "../store/key-changes.ts";
import { approve, requestChange, sendCommand } from "../support/chat.ts";
import { findInFiles } from "../support/find-in-files.ts";
import { ownId } from "../support/for-a-time.ts";
import { errorsOf, writesFor } from "../support/scenario-steps.ts";
import { ana, ben, chloe, withStore } from "../support/test-env.ts";
import { findInBackup, plantedStore, upgradeAndCompare } from "./encrypted-plans.ts";
import { plantedSecrets, plantSecrets } from "./planted-secrets.ts";
import { releaseIn, releases } from "./releases.ts";
import { openSavedDemo } from "./saved-demo.ts";
import { isGoneFrom, jumpTo } from "./story-steps.ts";

for (const release of releases)
  test(`Guarantee (secrets): The upgrade from ${release.name} leaves no secret in the store's files or a new backup, also after a restore`, async (t) => {
    const here = plantedStore(t, release);
    assert.equal(findInFiles(here.data, plantedSecrets).length, plantedSecrets.length);
    const oldBackup = await here.backUp("old.backup");
    assert.notDeepEqual(findInBackup(oldBackup), []);

    await upgradeAndCompare(here);
    assert.deepEqual(findInFiles(here.data, plantedSecrets), []);
    assert.deepEqual(findInBackup(await here.backUp("new.backup")), []);

    const restored = installation(t);
    copyKeys(here, restored);
    await restored.ok("restore", oldBackup);
    await upgradeAndCompare(restored);
    assert.deepEqual(findInFiles(restored.data, plantedSecrets), []);
  });

const child = fileURLToPath(new URL("./upgrading-child.ts", import.meta.url));

for (const [when, statement, isCommitted] of [
  ["after", "UPDATE requests", false],
  ["after", "UPDATE outbox", false],
  ["before", "wal_checkpoint", true],
  ["after", "VACUUM", true],
  ["before", "DELETE FROM settings", true],
] as const)
  test(`killed ${when} ${statement}, the upgrade is whole or not at all, and the next start finishes it`, async (t) => {
    const here = plantedStore(t, releaseIn("8f88b5e"));
    const before = await here.rows("SELECT * FROM requests ORDER BY id");
    assert.equal(spawnSync(process.execPath, [child, here.data, when, statement]).signal, "SIGKILL");

    const applied = await here.rows("SELECT name FROM migrations WHERE name = '0030-encrypted-plans'");
    assert.equal(applied.length, isCommitted ? 1 : 0);
    if (!isCommitted) assert.deepEqual(await here.rows("SELECT * FROM requests ORDER BY id"), before);

    const store = await here.open();
    t.after(() => store.close());
    assert.deepEqual(findInFiles(here.data, plantedSecrets), []);
    const waiting = await store.requests.list({ states: ["pending"], limit: 100 });
    assert.ok(waiting.length > 0 && waiting.every(({ plan }) => plan.isRedacted !== true));
  });

/** A change that each release finished. */
const undoable: Readonly<Record<string, string>> = {
  "3b64685": "r-77j598q",
  "886f920": "r-6f971zt",
  a0ea4e8: "r-datg2er",
  "868c6e6": "r-ybsdw84",
  "3770f88": "r-dcdap7n",
  "8f88b5e": "r-fm6stfv",
};

for (const release of releases)
  test(`${release.name}: the undo of a change that it finished runs after the upgrade`, async (t) => {
    const id = undoable[release.name] ?? assert.fail("name a change that can be undone");
    const demo = await openSavedDemo(t, release);
    plantSecrets(join(demo.directory, "data"));
    const undo = (await withStore(demo.directory, (store) => store.requests.get(id)))?.plan.undo;
    assert.ok(undo?.kind === "command");
    const action = verbs.get(undo.invocation.verb) ?? assert.fail(undo.invocation.verb);
    await demo.open();

    const card = await requestChange(demo, ana, commandText(action, undo.invocation.args, { reason: "it was wrong" }));
    for (const voter of [ben, chloe]) await approve(demo, voter, card);
    await demo.slack.waitUntil(() => writesFor(demo.cluster, ownId(card))[0], "the undo's write", 60_000);
  });

test("with the key lost after the upgrade, history can be read and a grant ends", async (t) => {
  const demo = await openSavedDemo(t, releaseIn("3b64685"));
  const data = join(demo.directory, "data");
  plantSecrets(data);
  await demo.open();
  await demo.stopBot();
  loseKey(data);
  await demo.open();

  const rollback = await sendCommand(demo, ana, "request r-77j598q");
  assert.match(rollback, /Roll back checkout in shop on production from revision 42 to 41.* \(done\)/);
  assert.doesNotMatch(rollback, /decrypted/);
  assert.match(await sendCommand(demo, ana, "request r-mnaprek"), /The plan of r-mnaprek can't be decrypted/);

  const bindings = () =>
    demo.cluster.objects.list("RoleBinding", "data").filter((one) => /gvnv4e9/.test(one.metadata.name));
  assert.equal(bindings().length, 1);
  await jumpTo(demo, "2026-12-19T00:27:00Z");
  await isGoneFrom(demo, "grants", "r-gvnv4e9");
  assert.deepEqual([bindings(), errorsOf(demo)], [[], []]);
});
