// Tests Slack in both modes behind the real tinyproxy. Only the proxy can reach the name that this Slack has.
import assert from "node:assert/strict";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { type TestContext, test } from "node:test";
import { WebSocketServer } from "ws";
import { startLocalSlack } from "../../../demo/slack/start.ts";
import { shareFile } from "../../../src/integrations/slack/files.ts";
import { probeSlack } from "../../../src/integrations/slack/probe.ts";
import { respondTo } from "../../../src/integrations/slack/respond.ts";
import { openSlackSocket } from "../../../src/integrations/slack/socket.ts";
import { useNames } from "../../support/names.ts";
import { ANA, fakeSurface, realClock, recordingLog, startSlackHarness } from "../../support/slack-harness.ts";
import { startTinyproxy, useProxyVariables } from "../../support/tinyproxy.ts";

async function behind(t: TestContext) {
  useNames(t, {});
  const proxy = await startTinyproxy(t, {
    login: { user: "bot", password: "pr0xy-s3cret" },
    onlyHosts: ["slack.test"],
  });
  useProxyVariables(t, proxy.env);
  return proxy;
}

for (const mode of ["socket", "http"] as const)
  test(`in ${mode} mode, commands, answers and files all go through the proxy`, async (t) => {
    const proxy = await behind(t);
    const surface = fakeSurface();
    const { slack, reached, log, stop } = await startSlackHarness(mode, surface, { host: "slack.test" });
    try {
      await slack.as(ANA).command("#payments", "/ops", "status");
      await slack.waitForMessage(({ text }) => text.includes("did status"));
      const { id } = slack.as(ANA).upload("cm.yaml", "kind: ConfigMap\n");
      await slack.as(ANA).say("#payments", "@countersign apply", { fileIds: [id] });
      await slack.waitForMessage(({ text }) => text.includes("did apply"));
      assert.match(JSON.stringify(surface.asked.commands.at(-1)), /kind: ConfigMap/);
      const place = { channelId: slack.channel("#payments")?.id ?? "", threadTs: null };
      await shareFile(reached.clients.outbox, { name: "log.txt", title: "Log", bytes: Buffer.from("a line") }, place);
      assert.ok((await probeSlack("auth.test", { token: slack.botToken, apiUrl: slack.apiUrl, clock: realClock })).ok);
      assert.equal((await respondTo(`${slack.url}/nothing`, {}, recordingLog())).outcome, "refused");
      assert.deepEqual([...new Set(proxy.seen())], [new URL(slack.url).host]);
      assert.deepEqual(
        log.told.filter(({ level }) => level === "warn" || level === "error"),
        [],
      );
    } finally {
      await stop();
    }
  });

test("what the proxy refuses is logged with its reason, and an answer that it refused counts as not shown", async (t) => {
  await behind(t);
  const slack = await startLocalSlack({ port: 0, host: "slack.test", socketBase: "ws://wss.test:8080" });
  t.after(() => slack.stop());
  const log = recordingLog();
  const opened = await openSlackSocket({ appToken: slack.appToken, apiUrl: slack.apiUrl, clock: realClock, log }, null);
  assert.equal(opened.kind, "later");
  assert.equal((await respondTo("http://hooks.test:8080/", {}, log)).outcome, "refused");
  const reasons = log.told.filter(({ fields }) => /^the proxy .* \(403\)$/.test(String(fields.why)));
  assert.deepEqual(
    reasons.map(({ message }) => message),
    ["Slack socket closed or refused", "response_url did not answer"],
  );
  const probed = await probeSlack("auth.test", { token: "x", apiUrl: "http://other.test:8080/", clock: realClock });
  assert.match(probed.error, /of HTTP_PROXY refused to connect \(403\)/);
});

test("a socket whose peer never completes the close is destroyed", async (t) => {
  await behind(t);
  const server = new WebSocketServer({ port: 0, host: "127.0.0.1" });
  await once(server, "listening");
  t.after(() => server.close());
  const connected = once(server, "connection");
  server.on("connection", (peer) => {
    peer.close = () => undefined;
    peer.send('{"type":"hello"}');
  });
  const slack = await startLocalSlack({
    port: 0,
    socketBase: `ws://slack.test:${(server.address() as AddressInfo).port}`,
  });
  t.after(() => slack.stop());
  const settings = { appToken: slack.appToken, apiUrl: slack.apiUrl, clock: realClock, log: recordingLog() };
  const opened = await openSlackSocket(settings, null);
  assert.equal(opened.kind, "open");
  const [, { socket }] = await connected;
  const ended = once(socket, "end", { signal: AbortSignal.timeout(5_000) });
  // The second call gives up on the close handshake.
  await Promise.all([opened.line.client.disconnect(), opened.line.client.disconnect()]);
  await ended;
});
