// Tests `backup` through the whole bot: run as the requester, under the policy, and watched until it ends.
import assert from "node:assert/strict";
import { test } from "node:test";
import { backUpBoth } from "../support/backup-story.ts";
import { definitions, sourcesIn } from "../support/backup-tools.ts";
import { oneApproval, requestAndComplete, sendCommand } from "../support/chat.ts";
import { fastClock } from "../support/fast-clock.ts";
import { startLinkedTestEnv } from "../support/linked.ts";
import { withPolicy } from "../support/shared-test-env.ts";
import { ana, eve, startTestEnv } from "../support/test-env.ts";

test("with the printed rights, who can only read backs up by Velero and CloudNativePG", async (t) => {
  const testEnv = await startLinkedTestEnv(t, { config: oneApproval });
  const { objects } = testEnv.cluster;
  for (const object of [...definitions, ...sourcesIn("shop")]) objects.put(object);
  await testEnv.startBot();
  await backUpBoth(testEnv, "shop", (group, name, phase) =>
    objects.edit({ kind: `${group}/backups`, namespace: "shop", name }, { status: { phase } }),
  );
  assert.match(await sendCommand(testEnv, eve, "backups"), /is not signed in/);
});

test("a CronJob that is overdue is within its RPO after a backup", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const cronJob = { kind: "CronJob", namespace: "data", name: "warehouse-backup" };
  testEnv.cluster.objects.editStatus(cronJob, { lastSuccessfulTime: "2020-01-01T00:00:00Z" });
  await testEnv.startBot({ clock: fastClock(4) });
  assert.match(await sendCommand(testEnv, ana, "backups"), /^Backups: 1 overdue/);
  assert.match(
    await requestAndComplete(testEnv, ana, "backup warehouse-backup"),
    /Job warehouse-backup-r-\w+ succeeded/,
  );
  assert.match(await sendCommand(testEnv, ana, "backups"), /^Backups: 1 within RPO/);
});

test("Guarantee (policy): A rule that restricts “run” also applies to “backup” of a CronJob", async (t) => {
  const policy = `policy:
  rules:
    - { name: all, when: { actions: [read, change] }, allow: true }
    - name: no-jobs
      when: { verbs: run, args: { target: "production:data/cronjobs.batch/warehouse-backup" } }
      deny: No jobs by hand.
`;
  const testEnv = await startTestEnv(t, { config: withPolicy(policy) });
  await testEnv.startBot();
  for (const verb of ["run", "backup"])
    assert.match(await sendCommand(testEnv, ana, `${verb} cronjob/warehouse-backup`), /No jobs by hand/, verb);
});
