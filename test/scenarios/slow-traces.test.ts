// Tests Jaeger from Slack: failed traces first, then the slowest, each with its cause and a link.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { loadFake } from "../../demo/fakes/index.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { jaeger } from "../../src/integrations/jaeger/index.ts";
import { system } from "../../src/integrations/jaeger/system.ts";
import { parseSpans } from "../../src/integrations/system/otlp-spans.ts";
import { groupIntoTraces } from "../../src/integrations/system/trace-spans.ts";
import { runCli } from "../cli/capture.ts";
import { sendCommand } from "../support/chat.ts";
import { portOf, serveFake } from "../support/serve-fake.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, dev } from "../support/test-env.ts";

const api = await serveFake({ after }, await loadFake(jaeger), "nothing");
const caFile = writeTemporaryFile({ after }, "ca.pem", api.ca);
const server = `{ url: "${api.url}", allowPrivateNetwork: true, caFile: "${caFile}"`;
const rule = "{ name: traces, when: { system: jaeger, groups: platform }, allow: true }";
const testEnv = await sharedTestEnv({
  config: (text) =>
    `${text.replace("  rules:\n", `  rules:\n    - ${rule}\n`)}\njaeger:\n  - ${server}, clusters: production }\n  - ${server}, name: edge, page: "https://jaeger.example.com/ui/" }\n`,
});
await testEnv.startBot();

const answers: readonly (readonly [string, RegExp])[] = [
  [
    "traces checkout",
    /checkout : 2 failed in the last 1h, Jaeger .* 1\.25 s POST \/orders, .* payments: POST \/charge failed after 1\.2 s · .*\/trace\/0{24}[0-9a-f]{8}\|Open the trace> .* 310 ms .* 2\.41 s POST \/orders, .* SELECT orders took 2\.2 s · /,
  ],
  ["traces checkout --since 3m", /no failed trace in the last 3m/],
  ["traces checkout --operation “GET /”", /Jaeger has no traces of checkout , GET \/ in the last 1h/],
  ["traces search --instance edge", /https:\/\/jaeger\.example\.com\/ui\/trace\/0/],
  ["traces chekout --since 1h", /Jaeger knows no service “chekout”\. Type \/ops traces checkout ?\./],
  ["traces zzz", /It knows for example: checkout, payments, postgres, search\. .*--since/],
  ["traces Checkout --since 3m", /no failed trace in the last 3m/],
  ["jaeger traces search --instance edge --since 30m", /https:\/\/jaeger\.example\.com\/ui\/trace\/0/],
  ["traces search --system jaeger/edge", /https:\/\/jaeger\.example\.com\/ui\/trace\/0/],
  [
    "traces checkout --system zipkin",
    /No trace system is called “zipkin”\. Add --system jaeger or --system jaeger\/edge\./,
  ],
  ["help jaeger traces", /traces SERVICE/],
  ["traces checkout -n shop", /checkout in namespace shop : 2 failed in the last 1h/],
  ["traces checkout --since 90d", /“90d” can't be shown/],
];

for (const [text, says] of answers)
  test(`/ops ${text}`, async () => {
    assert.match((await sendCommand(testEnv, ana, text)).replaceAll(/\s+/g, " "), says);
  });

test("whom no rule lets see all traces is told to name a namespace, where the cluster decides", async () => {
  assert.match(
    await sendCommand(testEnv, dev, "traces checkout"),
    /“system: jaeger” can allow it[\s\S]*traces checkout -n shop/,
  );
  assert.match(await sendCommand(testEnv, dev, "traces checkout -n shop"), /in namespace shop/);
});

test("doctor prints the rule without which all traces are closed", async () => {
  const text = readFileSync(testEnv.configFile, "utf8").replace(`    - ${rule}\n`, "");
  const { out } = await runCli(["doctor", "--config", writeTemporaryFile({ after }, "countersign.yaml", text)], {});
  assert.match(out, /people see its traces only with -n NAMESPACE[\s\S]*when: \{ system: jaeger, actions: read/);
});

test("the slowest trace is found behind more recent ones than a search gives", async () => {
  assert.match((await sendCommand(testEnv, ana, "traces checkout --since 4h")).replaceAll(/\s+/g, " "), / 3\.1 s POST/);
});

test("a search that fails is a refusal, not an empty answer", async (t) => {
  const port = portOf(t, system, api, { settings: {} });
  api.failNext("GET", { status: 200, body: { data: [] } });
  const found = await port.find(
    { service: "checkout", operation: null, namespace: null, cluster: null, fromMs: 0, untilMs: 1 },
    5,
  );
  assert.ok(isRefusal(found));
  assert.match(found.message, /not understood/);
});

test("spans that stand below each other end the search for the cause", () => {
  const span = (spanId: string, parentSpanId: string) => ({
    traceId: "1",
    spanId,
    parentSpanId,
    name: spanId,
    status: { code: 2 },
  });
  const spans = parseSpans([{ scopeSpans: [{ spans: [span("a", "b"), span("b", "a")] }] }]);
  assert.equal(groupIntoTraces(spans, { service: "", operation: "a", namespace: null })[0]?.cause.name, "b");
});
