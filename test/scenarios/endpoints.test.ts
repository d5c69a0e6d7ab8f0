// Tests that an endpoint call from Slack is approved, sent once, and reported with its response.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { fakeEndpoint } from "../../demo/fakes/endpoints/fake.ts";
import { runCli } from "../cli/capture.ts";
import {
  approve,
  idOf,
  messageText,
  oneApproval,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { withFastTime } from "../support/scenario-steps.ts";
import { serveFake } from "../support/serve-fake.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, ben, dev } from "../support/test-env.ts";

const api = await serveFake({ after }, fakeEndpoint, "nothing");
const caFile = writeTemporaryFile({ after }, "ca.pem", api.ca);
const rule =
  "{ name: calls, when: { system: endpoints, actions: change, groups: platform }, approvals: { count: 1, from: [payments-leads, platform] } }";
const testEnv = await sharedTestEnv({
  config: (text) =>
    `${oneApproval(text).replace("  rules:\n", `  rules:\n    - ${rule}\n`)}\nendpoints:\n  - { name: shop, url: "${api.url}/admin", allowPrivateNetwork: true, caFile: "${caFile}", clusters: production }\n`,
});
const clock = new JumpClock();
await testEnv.startBot({ clock });

for (const [text, says] of [
  ["call HEAD /x", /not “HEAD”/],
  ["call POST /../x", /must not have “\.\.”/],
  ["call POST /x --body {", /is not JSON/],
  ["call POST /x --body [9007199254740993]", /too large to send exactly/],
  ["call GET /x --body {}", /cannot have a --body/],
  ["call POST /x --instance shpo", /--instance shop/],
] as const)
  test(`/ops ${text}`, async () => assert.match(await sendCommand(testEnv, ana, `${text} because x`), says));

test("nobody calls without a rule that names the system", async () => {
  assert.match(await sendCommand(testEnv, dev, "call GET /x because x"), /system: endpoints, actions: change/);
});

test("get endpoints still asks Kubernetes", async () => {
  assert.match(await sendCommand(testEnv, ana, "get endpoints -n shop"), /endpoints on production in shop/);
});

test("doctor calls no endpoint without a checkPath, and says so", async () => {
  const before = api.calls.length;
  const text = readFileSync(testEnv.configFile, "utf8").replace(`    - ${rule}\n`, "");
  const { out } = await runCli(["doctor", "--config", writeTemporaryFile({ after }, "countersign.yaml", text)], {});
  assert.match(out, /Endpoint shop.*not checked/);
  assert.doesNotMatch(out, /system: endpoints, actions: read/);
  assert.equal(api.calls.length, before);
});

test("a call is sent once it is approved, and its end does not claim that it was verified", async () => {
  const before = api.calls.length;
  const card = await requestChange(
    testEnv,
    ana,
    `call POST /flush?all=1 --body '{"region": "eu", "n": 2}' because it is stale`,
  );
  assert.match(messageText(card), /body: .*region/);
  assert.equal(api.calls.length, before);
  await approve(testEnv, ben, card);
  const end = await waitForCardText(testEnv, card, /was answered, not read back/);
  assert.match(end, /Endpoint shop answered 200: “.*ok.*”\. What it changed was not read back/);
  assert.doesNotMatch(end + (await sendCommand(testEnv, ana, `request ${idOf(card)}`)), /verified|was checked/);
  assert.deepEqual(
    api.calls
      .slice(before)
      .map(({ path, query, body, headers }) => [`${path}?${query}`, body, headers["idempotency-key"]]),
    [["/admin/flush?all=1", { region: "eu", n: 2 }, `${idOf(card)}-0`]],
  );
});

test("a call whose answer is lost is not sent again", async () => {
  api.failNext("PUT", "cut-after");
  const card = await requestChange(testEnv, ana, "call PUT /mode because of the release");
  await approve(testEnv, ben, card);
  assert.match(
    await withFastTime(clock, waitForCardText(testEnv, card, /a person must look/)),
    /Outcome unknown.*Endpoint shop/,
  );
  assert.equal(api.calls.filter(({ method }) => method === "PUT").length, 1);
});
