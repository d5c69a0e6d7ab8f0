// Tests log search from Slack: it finds why checkout fails and shows no logs that the user may not see.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { loadFake } from "../../demo/fakes/index.ts";
import { victorialogs } from "../../src/integrations/victorialogs/index.ts";
import { sendCommand } from "../support/chat.ts";
import { serveFake } from "../support/serve-fake.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, startTestEnv } from "../support/test-env.ts";

const api = await serveFake({ after }, await loadFake(victorialogs), "nothing");
const caFile = writeTemporaryFile({ after }, "ca.pem", api.ca);
const server = `{ url: "${api.url}", allowPrivateNetwork: true, caFile: "${caFile}", clusters: production }`;
const testEnv = await sharedTestEnv({ config: (text) => `${text}\nvictorialogs: [${server}]\n` });
await testEnv.startBot();

const answers: readonly (readonly [string, RegExp])[] = [
  [
    "search timeout payments",
    /^2 lines found in production:shop\/deployment\/payments[\s\S]*2 {2}card network timeout/,
  ],
  [
    "search checkout --level error",
    /^88 lines[\s\S]*They rose at[\s\S]*from 0 to at most 4 a minute[\s\S]*44 {2}panic: capabilities: required setting/,
  ],
  ["search CARD network shop --since 2h", /^2 lines found in production:shop\//],
  ["search panic -n shop", /^44 lines found in production:shop\//],
  ["victorialogs search panic -n shop", /^44 lines found in production:shop\//],
  ["search errors shop --since 5m", /search by level with --level error/],
  ["search can't place shop --since 5m", /has no lines\n with \ncan't place\n in \nproduction:shop\//],
  ['search "network timeout payments" -n shop', /has no lines\n with \nnetwork timeout payments\n/],
  ["search panic checkout --level worst", /no level “worst”[\s\S]*error, warn, info/],
  ["search panic checkout --system loki", /No log system is called “loki”[\s\S]*--system victorialogs/],
  [
    "logs checkout-7c9d5f6b8b-h5z9w -n shop --tail 2",
    /shop\/pod\/checkout-7c9d5f6b8b-h5z9w no longer exists\. VictoriaLogs has kept these lines of [\s\S]*currencyCode.*\npanic: cap/,
  ],
  ["logs pod/cart-77 -n shop", /shop\/pod\/cart-77 no longer exists/],
  ["search panic", /only a rule with “system: victorialogs” can allow it[\s\S]*End it with a namespace or a workload/],
];

for (const [text, says] of answers)
  test(`/ops ${text}`, async () => {
    assert.match(await sendCommand(testEnv, ana, text), says);
  });

test("a burst of lines is plotted for whoever asked", async () => {
  assert.match(
    await sendCommand(testEnv, ana, "search checkout --level error"),
    /The plot follows in [\s\S]*your direct messages/,
  );
  const plots = () =>
    testEnv.slack.directMessages(ana).flatMap(({ files }) => files.map((id) => testEnv.slack.file(id)));
  const file = await testEnv.slack.waitUntil(
    () => plots().find((one) => /^lines-a-minute-of-level-error-.*checkout.*\.png$/.test(one?.name ?? "")),
    "the plot",
    60_000,
  );
  assert.equal(file?.content.subarray(1, 4).toString("latin1"), "PNG");
  if (process.env.SEE !== undefined && file !== undefined) writeFileSync(process.env.SEE, file.content);
});

test("whom a rule denies the log system, `logs` does not show what it has kept", async (t) => {
  const rule = "    - { name: closed, when: { system: victorialogs }, deny: The log system is closed. }\n";
  const closed = await startTestEnv(t, {
    config: (text) => `${text.replace(/^ {2}rules:\n/m, (rules) => `${rules}${rule}`)}\nvictorialogs: [${server}]\n`,
  });
  await closed.startBot();
  assert.match(await sendCommand(closed, ana, "search panic shop"), /The log system is closed/);
  const gone = await sendCommand(closed, ana, "logs checkout-7c9d5f6b8b-h5z9w -n shop");
  assert.match(gone, /no longer exists/);
  assert.doesNotMatch(gone, /panic|VictoriaLogs/);
  assert.match(await sendCommand(closed, ana, "logs cart"), /^Log of cart/);
});
