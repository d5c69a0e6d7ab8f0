// Tests that nothing goes to or comes from Slack until it has confirmed the stored workspace and bot.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { startLocalSlack } from "../../../demo/slack/start.ts";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { connectSlack, openSlackSession } from "../../../src/integrations/slack/connect.ts";
import { toFailure } from "../../../src/integrations/slack/failure.ts";
import type { StartWait } from "../../../src/integrations/slack/start-wait.ts";
import type { SlackWorkspace } from "../../../src/integrations/slack/workspace.ts";
import { slackClock } from "../../support/slack-clock.ts";
import { fakeSurface, recordingLog, settingsFor, signedHeaders } from "../../support/slack-harness.ts";

const noWait: StartWait = async (_work, late) => late;

async function startFromStore(t: TestContext, mode: "socket" | "http", differs: Partial<SlackWorkspace>) {
  const slack = await startLocalSlack({ port: 0, limits: "off", clock: slackClock });
  const [settings, ports] = [settingsFor(slack, mode), { clock: systemClock, log: recordingLog() }];
  const { home } = await openSlackSession(settings, ports);
  const session = await openSlackSession(settings, ports, { workspace: { ...home, ...differs }, wait: noWait });
  const post = (client: keyof typeof session.clients) =>
    session.clients[client].call("chat.postMessage", { channel: "U0ANA0001", text: "hello" }).then(
      () => "sent",
      (error: unknown) => toFailure(error).kind,
    );
  const early = await post("outbox");

  const connection = await connectSlack(session, fakeSurface());
  t.after(() => connection.stop().then(slack.stop));
  await session.confirmation.answered;
  return { slack, connection, early, late: [await post("urgent"), await post("outbox"), await post("lookup")] };
}

test("the same workspace under a new name is used once Slack has said so", async (t) => {
  const { slack, early, late } = await startFromStore(t, "socket", { teamName: "Old name" });
  assert.deepEqual([early, ...late], ["unknown", "sent", "sent", "sent"]);
  await slack.waitForConnections(1);
});

for (const key of ["teamId", "enterpriseId", "botUserId", "botId"])
  test(`with another ${key}, Slack is asked nothing else`, async (t) => {
    const { slack, late } = await startFromStore(t, "socket", { [key]: "X0OTHER" });
    assert.deepEqual(late, ["refused", "refused", "refused"]);
    await fetch(slack.pageUrl).then((page) => page.arrayBuffer());
    assert.deepEqual([...new Set(slack.calls().map(({ method }) => method))], ["auth.test"]);
  });

for (const [differs, status] of [
  [{}, 200],
  [{ teamId: "X0OTHER" }, 503],
] as const)
  test(`in HTTP mode, a signed request gets ${status} with ${JSON.stringify(differs)}`, async (t) => {
    const { slack, connection } = await startFromStore(t, "http", differs);
    const body = JSON.stringify({ type: "url_verification", challenge: "abc" });
    const headers = { ...signedHeaders(slack.signingSecret, body, Date.now()), "content-type": "application/json" };
    const answer = await fetch(`http://127.0.0.1:${connection.port}/slack/events`, { method: "POST", headers, body });
    assert.equal(answer.status, status);
  });
