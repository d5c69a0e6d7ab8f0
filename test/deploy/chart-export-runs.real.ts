// Runs the pod of the chart's audit export, as rendered, on a bot's SQLite store and on PostgreSQL, against a fake collector.
import assert from "node:assert/strict";
import { mkdirSync, symlinkSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { type TestContext, test } from "node:test";
import { exportLines } from "../../src/audit/export.ts";
import { type Json, listAt, textAt } from "../../src/core/json/json.ts";
import type { Store } from "../../src/core/ports/store.ts";
import { storedLines } from "../../src/store/offline.ts";
import { configText } from "../cli/config.ts";
import { issue, newAuthority, validAround } from "../cluster/certificates.ts";
import { freshDatabase, storeAt } from "../postgres/fresh.ts";
import { startServer } from "../postgres/server.ts";
import { sampleEvent, temporaryDirectory } from "../store/samples.ts";
import { startTestEnv } from "../support/test-env.ts";
import { openChart, release, secretsFor } from "./chart.ts";
import { runExportPod } from "./export-pod.ts";
import { claimFolder } from "./pod-process.ts";

const chart = await openChart();
const token = "collector-token-4f1c09ab";

/** `down` takes nothing. `mute` takes a batch, and breaks off before it answers. */
type Mode = "up" | "down" | "mute";

async function startCollector(t: TestContext) {
  const validity = validAround(new Date());
  const authority = newAuthority("test", validity);
  const leaf = issue(authority, { commonName: "collector", use: "server", ips: ["127.0.0.1"] }, validity);
  const collector = { mode: "up" as Mode, lines: [] as string[] };

  const server = createServer({ key: leaf.keyPem, cert: leaf.certificatePem }, async (request, response) => {
    const body = (await json(request)) as Json;
    if (request.headers.authorization !== `Bearer ${token}`) return void response.writeHead(401).end();
    if (collector.mode === "down") return void response.writeHead(503).end();

    const [scope] = listAt(listAt(body, "resourceLogs")[0], "scopeLogs");
    collector.lines.push(...listAt(scope, "logRecords").map((record) => textAt(record, "body", "stringValue")));
    if (collector.mode === "mute") response.destroy();
    else response.end("{}");
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(() => server.close());

  const to = `otlp+https://127.0.0.1:${(server.address() as AddressInfo).port}/v1/logs`;
  return { collector, to, secret: { headers: `authorization=Bearer%20${token}`, "ca.crt": authority.certificatePem } };
}

function render(to: string, values: object = {}, generation = 1) {
  const secrets = [{ env: "OTEL_EXPORTER_OTLP_HEADERS", secret: "siem", key: "headers" }];
  return chart.objects({
    config: configText({ dataDirectory: "/var/lib/countersign", checkpoints: "/var/lib/countersign-checkpoints" }),
    secrets: secretsFor("SLACK_BOT_TOKEN", "SLACK_APP_TOKEN"),
    auditExport: { enabled: true, to, secrets, ca: { secret: "siem" }, generation },
    ...values,
  });
}

test("with SQLite, each entry arrives once, over an outage of the receiver and restarts of the bot", async (t) => {
  const { collector, to, secret } = await startCollector(t);
  const testEnv = await startTestEnv(t);
  await testEnv.startBot();
  const data = join(testEnv.directory, "data");
  const root = temporaryDirectory(t);
  mkdirSync(claimFolder(root, ""));
  symlinkSync(data, claimFolder(root, `${release.name}-data`));
  const objects = await render(to);
  const run = () => runExportPod(objects, root, secret);

  assert.match((await run()).log, /^\d+ entries sent/);

  await testEnv.stopBot();
  await testEnv.startBot();
  collector.mode = "down";
  const failed = await run();
  assert.equal(failed.hasSucceeded, false);
  assert.match(failed.log, /the collector answered 503/);
  assert.ok(!failed.log.includes(token));

  collector.mode = "up";
  assert.match((await run()).log, /^\d+ entries sent/);
  await testEnv.stopBot();
  assert.equal((await run()).hasSucceeded, true);
  assert.deepEqual(collector.lines, [...storedLines(data)]);
});

const append = (store: Store, count: number, text: string) =>
  store.transact(async (tx) => {
    for (let index = 0; index < count; index += 1) await tx.audit.append(sampleEvent({ details: { index, text } }));
  });

test("with PostgreSQL, the entries of all replicas arrive, a lost answer repeats its batch, and a restore stops it", async (t) => {
  const { collector, to, secret } = await startCollector(t);
  const server = await startServer(process.env);
  const url = await freshDatabase(t, server.url);
  const restoredUrl = await freshDatabase(t, server.url);
  const sameKeys = { directory: temporaryDirectory(t) };
  const one = await storeAt(t, url, sameKeys);
  const other = await storeAt(t, url, sameKeys);
  const restored = await storeAt(t, restoredUrl);
  t.after(() => server.stop());
  const values = {
    replicas: 2,
    database: { secret: "database" },
    keys: { secret: "keys" },
    checkpoints: { accessMode: "ReadWriteMany" },
  };
  const root = temporaryDirectory(t);
  const run = async (database: string, generation = 1) =>
    runExportPod(await render(to, values, generation), root, { ...secret, url: database });

  await Promise.all([append(one, 300, "one"), append(other, 300, "other")]);
  assert.match((await run(url)).log, /^600 entries sent/);

  await append(other, 2, "later");
  collector.mode = "mute";
  assert.equal((await run(url)).hasSucceeded, false);
  collector.mode = "up";
  assert.match((await run(url)).log, /^2 entries sent/);
  const log = await Array.fromAsync(exportLines(one));
  assert.deepEqual(collector.lines, [...log, ...log.slice(600)]);

  await append(restored, 610, "another history");
  assert.match((await run(restoredUrl)).log, /entry 601 of the audit log is not the one that was sent/);
  assert.match((await run(restoredUrl, 2)).log, /^610 entries sent/);
});
