// A company loses the store's volume after `init`, and comes back from the last scheduled backup by the manual's commands.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { until } from "../../cluster/until.ts";
import { checkoutManifest, initFlags, inPod, startCompany } from "./company.ts";

test("after the store's volume is deleted, the manual brings the bot back from its scheduled backup", async (t) => {
  const { slack, cwd, run, init, follow, say, change, servedVersion } = await startCompany(t);
  const apply = (version: string) =>
    change(`@countersign apply because ${version} is ready < checkout.yaml`, checkoutManifest(version));
  const waitForBackup = (): Promise<{ readonly time: string; readonly file: string }> =>
    until({ what: "a backup by this pod", withinMs: 90_000, everyMs: 2_000 }, async () =>
      JSON.parse(await run("kubectl -n countersign logs deployment/countersign | grep 'backup written'")),
    );
  const botIsUp = async (): Promise<void> => {
    await slack.waitForConnections(1, 60_000);
    await until({ what: "a status of checkout", withinMs: 60_000, everyMs: 2_000 }, async () =>
      /1 of 1 pod ready/.exec(await say("ana: status checkout"))?.at(0),
    );
  };

  await init(`${initFlags} --jobs apply`);
  const first = await waitForBackup();
  await apply("v1");

  // The night comes at the first full minute after that backup.
  const night = new Date(Date.parse(first.time) + 60_000);
  await run(`helm upgrade --reset-then-reuse-values -n countersign countersign deploy/helm/countersign \\
  --set 'backup.schedule=${night.getUTCMinutes()} ${night.getUTCHours()} * * *'
kubectl -n countersign rollout status deployment/countersign`);
  const { file: lastNight } = await waitForBackup();
  assert.notEqual(lastNight, first.file);
  await botIsUp();
  await apply("v2");

  const volumeOfStore = () => run("kubectl -n countersign get pvc countersign-data -o jsonpath={.spec.volumeName}");
  const lostVolume = await volumeOfStore();
  await follow("operate/backup", "Replace a lost volume");
  assert.notEqual(await volumeOfStore(), lostVolume);

  const FILE = (await follow("operate/backup", "List the scheduled backups")).trim().split("\n").at(-1) ?? "";
  assert.equal(`/var/lib/countersign-backups/${FILE}`, lastNight);
  const restored = await follow("operate/backup", "Restore a scheduled backup", { FILE });
  assert.doesNotMatch(restored, /The replaced store is kept/, "the volume was empty");
  assert.match(restored, /The keys in \S+ fit the backup/, "init had the keys saved");
  assert.match(restored, /more than the backup/);

  const [, ID = ""] = /accept restore (\S+)/.exec(restored) ?? assert.fail(restored);
  await follow("operate/backup", "Accept the restore", { ID });
  await follow("operate/operations", "Start the bot again");
  await botIsUp();
  assert.equal(await servedVersion(), "v2", "nothing ran again");

  await change("rollback checkout because v2 has wrong prices");
  assert.equal(await servedVersion(), "v1");

  await follow("operate/operations", "Keep the audit log");
  const log = readFileSync(join(cwd, "log.jsonl"), "utf8");
  const entries = ["v1 is ready", "v2 is ready", "store.restored"].filter((text) => log.includes(text));
  assert.deepEqual(entries, ["v1 is ready", "store.restored"]);

  const doctor = await run(`${inPod} doctor`);
  assert.ok(doctor.includes(lastNight));
  assert.match(doctor, /countersign-backups is on another file system than the store.* 0 failed/s);
});
