// Tests Grafana from Slack: scoped dashboard links, a link under a diagnosis, and an annotation for a change.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { fakeGrafana } from "../../demo/fakes/grafana/fake.ts";
import { at, type Json, listAt, textAt } from "../../src/core/json/json.ts";
import { approve, idOf, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { serveFake } from "../support/serve-fake.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, ben, dev, finn } from "../support/test-env.ts";

const api = await serveFake({ after }, fakeGrafana(), "nothing");
const caFile = writeTemporaryFile({ after }, "ca.pem", api.ca);
const rule = "{ name: dashboards, when: { system: grafana, groups: platform }, allow: true }";
const server = `{ url: "${api.url}", allowPrivateNetwork: true, caFile: "${caFile}", page: "https://grafana.example.com/g/"`;
const testEnv = await sharedTestEnv({
  config: (text) =>
    `${text.replace("  rules:\n", `  rules:\n    - ${rule}\n`)}\ngrafana:\n  - ${server}, clusters: production, annotations: true }\n`,
});
await testEnv.startBot();

const filled =
  /https:\/\/grafana\.example\.com\/g\/d\/mixin-3\?from=\d{13}&to=\d{13}&var-namespace=shop&var-type=deployment&var-workload=checkout[\s|]/;

const answers: readonly (readonly [string, RegExp])[] = [
  ["dashboards checkout", filled],
  ["dashboards checkout", /2 dashboards for checkout, Grafana .*Checkout: orders & payments , in Shop/],
  ["dashboards shop", /\/d\/mixin-1\?from=\d+&to=\d+&var-namespace=shop /],
  ["dashboards search latency", /1 dashboard for search latency, Grafana .*\/d\/latency\?/],
  ["dashboards", /5 dashboards, Grafana/],
  ["dashboards nothing like it", /Grafana has no dashboard for nothing like it that the bot may see/],
];

for (const [text, says] of answers)
  test(`/ops ${text}: ${says.source.slice(0, 30)}`, async () => {
    assert.match((await sendCommand(testEnv, ana, text)).replaceAll(/\s+/g, " "), says);
  });

test("a diagnosis links to the workload's dashboard, for whom a rule lets read there, and asks Grafana nothing", async () => {
  assert.match(await sendCommand(testEnv, ana, "dashboards checkout"), filled);
  assert.match(await sendCommand(testEnv, ana, "diagnose checkout"), new RegExp(`${filled.source}Grafana`));
  assert.doesNotMatch(await sendCommand(testEnv, dev, "diagnose checkout"), /grafana/i);
});

test("a change that was verified is annotated once, with who asked and who approved", async () => {
  assert.deepEqual(api.annotations, []);
  const card = await requestChange(testEnv, ana, "rollback checkout because it crashes");
  await approve(testEnv, ben, card);
  await approve(testEnv, finn, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  const found: Json = await testEnv.slack.waitUntil(() => api.annotations[0], "the annotation", 60_000);
  const id = idOf(card);
  const tags = ["countersign", `request:${id}`, "rollback", "production", "shop", "checkout"];
  assert.deepEqual(listAt(found, "tags"), tags);
  assert.match(
    textAt(found, "text"),
    new RegExp(`^Roll back .*checkout.* \\(${id}\\)\\. Requested by ana.*, approved by ben`, "i"),
  );
  assert.ok(Number(at(found, "time")) <= Number(at(found, "timeEnd")));
});
