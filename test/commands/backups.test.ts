// Tests what `backups` shows for each backup tool, and what `backup` would create.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { JsonObject } from "../../demo/cluster/json.ts";
import { apiTime } from "../../demo/cluster/object.ts";
import { at } from "../../src/core/json/json.ts";
import { objectChanges } from "../../src/core/records/plan.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { cnpg, definitions, objectOf, velero } from "../support/backup-tools.ts";
import { openVerbHarness } from "./harness.ts";
import { plainTextOf, startMs } from "./make.ts";

const bench = await openVerbHarness({}, definitions);
after(() => bench.close());

const put = (group: string, path: string, more?: JsonObject) => bench.sample.objects.put(objectOf(group, path, more));
const ago = (hours: number) => apiTime(startMs + 5 * 60_000 - hours * 3_600_000);
const made = (hours: number, phase = "Completed") => ({ phase, startTimestamp: ago(hours) });
const rpo = (text: string) => ({ annotations: { "countersign.dev/rpo": text } });

function scheduled(name: string, statuses: readonly JsonObject[], more?: JsonObject): Promise<string> {
  put(velero, `shop/Schedule/${name}`, more);
  for (const [index, status] of statuses.entries())
    put(velero, `shop/Backup/${name}-${index}`, { labels: { "velero.io/schedule-name": name }, status });
  return bench.read(`backups shop/${name}`);
}

async function planned(name: string, ...path: readonly string[]): Promise<unknown> {
  const plan = await bench.plan(`backup ${name}`);
  return isRefusal(plan) ? plainTextOf(plan) : at(objectChanges(plan.changes)[0]?.call.body, ...path);
}

test("the last good backup is held against the RPO, and the worst comes first", async () => {
  assert.match(
    await scheduled("a", [made(40), made(30, "Failed"), made(9)]),
    /within RPO\nLast good backup 9h ago. RPO 24h \(default\)/,
  );
  assert.match(
    await scheduled("b", [made(9), made(4, "PartiallyFailed")]),
    /failing\n.*9h ago.*\nA backup failed 4h ago/,
  );
  assert.match(
    await scheduled("c", [made(9), made(4, "InProgress")], rpo("8h")),
    /overdue\n.*RPO 8h.\nc-1 from 4h ago has not finished/,
  );
  assert.match(await scheduled("expired", [{ ...made(9), expiration: ago(1) }]), /overdue\nNo good backup/);
  assert.match(await scheduled("held", [made(9)], { spec: { paused: true } }), /1 paused/);
  assert.match(await bench.read("backups shop"), /schedule\/c\b.*schedule\/b\b.*schedule\/a\b/s);
  assert.match(await bench.read("backups default"), /No backups found/);
});

test("Guarantee (kubernetes): A backup is never shown as meeting its recovery point objective (RPO) while a fact about it is unknown", async () => {
  assert.match(await scheduled("odd", [made(1)], rpo("daily")), /1 unknown.*rpo is “daily”/s);
  assert.match(await scheduled("ahead", [made(-9)]), /1 unknown.*dated in the future/s);
  for (const status of [403, 500]) {
    bench.sample.failNext({ path: /\/jobs$/ }, { status, times: 99 });
    const answer = await bench.read("backups warehouse-backup");
    bench.sample.clearFaults();
    assert.match(answer, /\(incomplete\): 1 unknown.*Not read: jobs.batch in data on production/s);
  }
});

test("a backup on a later page counts", async () => {
  for (let index = 0; index < 500; index++) put(velero, `monitoring/Backup/once-${index}`);
  put(velero, "monitoring/Backup/z", { labels: { "countersign.dev/backup": "graphs" }, status: made(9) });
  assert.match(await bench.read("backups monitoring"), /Backups: 1 within RPO.*graphs/s);
});

test("only a plain name becomes a Verify button", async () => {
  const shown = (text: string) => scheduled("checked", [], { annotations: { "countersign.dev/verify": text } });
  assert.match(await shown("verify-shop"), /backup production:shop\/schedule\/checked.*run verify-shop/s);
  for (const text of ["restore into=shop", "cronjob/wipe", "--dry-run", "a\nb", ""]) {
    const answer = await shown(text);
    assert.match(answer, /not a runbook's name/);
    assert.doesNotMatch(answer, /Verify/);
  }
});

test("plain Jobs count by their label", async () => {
  const spec = { template: { spec: { restartPolicy: "Never", containers: [{ name: "dump", image: "dump:1" }] } } };
  const job = (name: string, status: JsonObject) =>
    put("batch", `data/Job/${name}`, { labels: { "countersign.dev/backup": "ledger" }, spec, status });
  job("dump-1", { completionTime: ago(9), conditions: [{ type: "Complete", status: "True" }] });
  job("dump-2", { conditions: [{ type: "Failed", status: "True", lastTransitionTime: ago(4) }] });
  assert.match(
    await bench.read("backups data"),
    /ledger.*failing\n.*9h ago.*\n.*4h ago.*logs production:data\/job\/dump-2/,
  );
});

test("a database is judged by its own Backups, and backed up by the method that it has", async () => {
  const cluster = { name: "orders" };
  const spec = { plugins: [{ name: "other" }, { name: "barman", isWALArchiver: true }] };
  const snapshot = { cluster, method: "volumeSnapshot", online: false };
  put(cnpg, "shop/Cluster/orders", { spec });
  put(cnpg, "shop/ScheduledBackup/nightly", { ...rpo("12h"), spec: { ...snapshot, schedule: "0 0 1 * * *" } });
  put(cnpg, "shop/Backup/one", { spec: { cluster }, status: { phase: "completed", stoppedAt: ago(9) } });
  put(cnpg, "data/Backup/one", { spec: { cluster }, status: { phase: "completed", stoppedAt: ago(4) } });
  assert.match(await bench.read("backups"), /orders.*within RPO\nLast good backup 9h ago. RPO 12h/);
  assert.deepEqual(await planned("shop/orders", "spec"), {
    cluster,
    method: "plugin",
    pluginConfiguration: { name: "barman" },
  });
  assert.deepEqual(await planned("production:shop/scheduledbackup/nightly", "spec"), snapshot);
  put(cnpg, "shop/Cluster/orders", {
    spec,
    status: { conditions: [{ type: "ContinuousArchiving", status: "False" }] },
  });
  assert.match(await bench.read("backups shop/orders"), /1 failing.*WAL archiving/s);
});

test("a Velero backup has the template and the labels of its Schedule", async () => {
  const template = { includedNamespaces: ["shop"] };
  put(velero, "shop/Schedule/weekly", { labels: { team: "shop" }, spec: { template } });
  assert.deepEqual(await planned("weekly", "spec"), template);
  assert.deepEqual(await planned("weekly", "metadata", "labels"), {
    team: "shop",
    "velero.io/schedule-name": "weekly",
  });
});

test("what makes no backups is refused", async () => {
  put(cnpg, "shop/Cluster/bare");
  assert.match(String(await planned("bare")), /has no backup method/);
  assert.match(String(await planned("nightly-load")), /no label.*\/ops run production:data\/cronjob\/nightly-load/);
});
