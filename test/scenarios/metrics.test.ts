// Tests Prometheus queries from Slack, from the configuration file to the reply, with one server per cluster.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { loadFake } from "../../demo/fakes/index.ts";
import { prometheus } from "../../src/integrations/prometheus/index.ts";
import { runCli } from "../cli/capture.ts";
import { sendCommand } from "../support/chat.ts";
import { serveFake } from "../support/serve-fake.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, dev } from "../support/test-env.ts";

const api = await serveFake({ after }, await loadFake(prometheus), "nothing");
const caFile = writeTemporaryFile({ after }, "ca.pem", api.ca);
const server = `{ url: "${api.url}", allowPrivateNetwork: true, caFile: "${caFile}"`;
const rule = "{ name: metrics, when: { system: prometheus, groups: [platform, payments-leads] }, allow: true }";
const testEnv = await sharedTestEnv({
  config: (text) =>
    `${text.replace("  rules:\n", `  rules:\n    - ${rule}\n`)}\nprometheus:\n  - ${server}, clusters: production, queries: { orders: 'sum(rate(http_requests_total{namespace="$namespace",pod=~"$pods"}[5m]))' } }\n  - ${server}, name: edge }\n`,
});
await testEnv.startBot();

const answers: readonly (readonly [string, RegExp])[] = [
  ["metrics up", /3 series now: up[\s\S]*up, job=shop\nSERVICE\nVALUE\ncheckout\n1\n/],
  ['metrics process_resident_memory_bytes{service="search"}', /^[\d.]+ MiB: process_resident_memory_bytes/],
  [
    "metrics sum(rate(http_requests_total{code=~“5..”}[5m])) by (service) --since 6h",
    /3 series over 6h[\s\S]*SERVICE\nLAST\nHIGH\nLOW\nCOURSE\ncheckout\n[\d.]+\n[\d.]+\n[\d.]+\n[▁▂▃▄▅▆▇█]{12}\n/,
  ],
  ["metrics nothing_like_it", /Prometheus has no series now for/],
  [
    'metrics up{service="checkout',
    /can't answer this query: 1:12: parse error: unterminated quoted string[\s\S]*character 12/,
  ],
  ['metrics up{service=~"("}', /can't answer this query: error parsing regexp: missing closing \)/],
  ['metrics label_replace(up, "a", "$1", "service", "(")', /can't answer this query: error parsing regexp/],
  ['metrics up{service=~"(?i)CHECK.*"}', /^1: up/],
];

for (const [text, says] of answers)
  test(`/ops ${text}`, async () => {
    assert.match(await sendCommand(testEnv, ana, text), says);
  });

const named: readonly (readonly [string, RegExp])[] = [
  [
    "metrics errors checkout",
    /^31\.\d %: shop\/checkout: failed requests .* over 1h, Prometheus ▁\S+█ last 31\.\d % High 31\.\d %, low 0\.\d+ %/,
  ],
  ["metrics errors shop", /WORKLOAD .* checkout 31\.\d % .* payments 0\./],
  ["metrics memory checkout --since 6h", /memory, the fullest pod over 6h.* Limit: 256 MiB/],
  ["metrics orders checkout", /shop\/checkout: orders over 1h/],
  ["metrics errors checkout -n shop", /shop\/checkout: failed requests/],
  ["metrics errors cart", /no metrics of requests for shop\/cart.*prometheus\.queries/],
  ["metrics errors", /“errors” needs a workload or a namespace.*metrics errors shop\/checkout/],
  ["metrics errrors checkout --since 1h", /no query called “errrors”.*metrics errors shop\/checkout/],
  [
    "metrics errors chekout --since 1h",
    /no namespace or workload named “chekout”.*metrics errors production:shop\/deployment\/checkout/,
  ],
  ["metrics errors production:", /needs a workload or a namespace/],
  [
    "metrics up --since 30d --step 15s",
    /172801 values of each series.*\/ops metrics up --since 720h --step 4m .* or \/ops metrics up --since 45h --step 15s/,
  ],
  [
    "metrics errors checkout --since 30d --step 15s",
    /\/ops metrics errors production:shop\/deployment\/checkout --since 720h --step 4m/,
  ],
  ["metrics errors production:shop/deployment/checkout --since 2h --step 4m", /over 2h/],
  ["metrics errors production:shop/ --since 30d --step 15s", /\/ops metrics errors production:shop\/ --since 720h/],
  ["metrics up --step 0s", /too short for a step.*Type \/ops metrics up --step DURATION/],
  ...["metrics up", "search x", "traces checkout", "logs checkout", "events shop", "changes shop"].map(
    (text) => [`${text} --since 5x`, new RegExp(`not a duration.*Type /ops ${text} --since WHEN`)] as const,
  ),
  ["targets", /1 of 6 targets is down on Prometheus .* postgres : down .*context deadline exceeded/],
  ["rules", /3 rules on Prometheus: 1 failing, 2 firing .* It fails: found duplicate series/],
  ["rules errorrate", /1 rule for errorrate on Prometheus: 1 firing/],
  ["rules nothing like it", /no rules for nothing like it/],
];

for (const [text, says] of named)
  test(`/ops ${text}`, async () => {
    assert.match((await sendCommand(testEnv, ana, text)).replaceAll(/\s+/g, " "), says);
  });

test("a rule that names no system lets nobody ask there, and can-i, help and doctor say so", async () => {
  const lacks =
    /You may not use “metrics” on prometheus of production: only a rule with “system: prometheus” can allow it\./;
  assert.match(await sendCommand(testEnv, dev, "metrics up"), lacks);
  assert.match(await sendCommand(testEnv, dev, "can-i metrics on production:"), /\nNo: /);
  assert.match(await sendCommand(testEnv, ana, "can-i metrics on production:"), /\nYes/);
  assert.match(await sendCommand(testEnv, dev, "help metrics"), /There is no command “metrics” that you may use here/);
  assert.match(await sendCommand(testEnv, ana, "help metrics"), /PromQL/);
  const { out } = await runCli(["doctor", "--config", testEnv.configFile], {});
  assert.match(out, /^ok {4}Prometheus: It answers/m);
  assert.doesNotMatch(out, /No rule names it/);
  const text = readFileSync(testEnv.configFile, "utf8").replace(`    - ${rule}\n`, "");
  const without = await runCli(["doctor", "--config", writeTemporaryFile({ after }, "countersign.yaml", text)], {});
  const missing =
    "- { name: prometheus, when: { system: prometheus, actions: read, groups: [engineers] }, allow: true }";
  assert.ok(without.out.includes(`Add under policy.rules: ${missing}`), without.out);
});

test("a query over a time is plotted, and the plot goes to whoever asked", async () => {
  assert.match(
    await sendCommand(testEnv, ana, "metrics up --since 1h"),
    /The plot follows in [\s\S]*your direct messages/,
  );
  const plots = () => testEnv.slack.directMessages(ana).flatMap(({ files }) => files);
  const id = await testEnv.slack.waitUntil(
    () => plots().find((one) => testEnv.slack.file(one)?.name === "up.png"),
    "the plot",
    60_000,
  );
  const file = testEnv.slack.file(id);
  const size = [16, 20].map((at) => file?.content.readUInt32BE(at));
  assert.deepEqual(size, [1_080, 608], "one and a half times what a phone shows");
  if (process.env.SEE !== undefined && file !== undefined) writeFileSync(process.env.SEE, file.content);
});

test("the plot of a shared answer goes into its thread", async () => {
  const { slack } = testEnv;
  await slack.as(ana).command("#general", "/ops", "metrics errors checkout --share");
  const plot = await slack.waitUntil(
    () => slack.messages("#general").find(({ files }) => files.length > 0),
    "the plot",
    60_000,
  );
  assert.match(slack.messages("#general").find(({ ts }) => ts === plot.threadTs)?.text ?? "", /failed requests/);
  assert.equal(slack.file(plot.files[0] ?? "")?.name, "shop-checkout-failed-requests.png");
});
