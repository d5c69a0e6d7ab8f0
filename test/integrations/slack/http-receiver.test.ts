// Tests what the receiver of HTTP mode answers to signed requests, and what it delivers.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { Json } from "../../../src/core/json/json.ts";
import { startHttpReceiver } from "../../../src/integrations/slack/http-receiver.ts";
import type { Ack } from "../../../src/integrations/slack/receive/context.ts";
import { deliverTo } from "../../../src/integrations/slack/receiver.ts";
import { realClock, recordingLog, signedHeaders } from "../../support/slack-harness.ts";

const form = "application/x-www-form-urlencoded";

async function receiving(t: TestContext, handle: (body: Json, ack: Ack) => Promise<void>) {
  const log = recordingLog();
  const settings = {
    signingSecret: "secret",
    host: "127.0.0.1",
    clock: realClock,
    log,
    deliver: deliverTo({ handle, log, acknowledged: () => undefined }),
    beside: () => assert.fail("a fault on another path"),
  };
  const { port, stop } = await startHttpReceiver({ ...settings, port: 0 });
  t.after(stop);
  const at = Date.now();
  const send = async (body: string, type = "application/json", { secret = "secret", path = "/slack/events" } = {}) => {
    const headers = { ...signedHeaders(secret, body, at), "content-type": type };
    const response = await fetch(`http://127.0.0.1:${port}${path}`, { method: "POST", headers, body });
    return [response.status, await response.text()];
  };
  return { send, listenAgain: () => startHttpReceiver({ ...settings, port: port ?? 0 }) };
}

test("commands, interactions and events are delivered once, and a replay gets an empty answer", async (t) => {
  const taken: string[] = [];
  const { send } = await receiving(t, (body, ack) => {
    taken.push(JSON.stringify(body));
    return ack({ text: "größer" });
  });
  assert.deepEqual(await send("command=%2Fops&text=a+b", form), [200, '{"text":"größer"}']);
  assert.deepEqual(await send("command=%2Fops&text=a+b", form), [200, ""]);
  assert.deepEqual(await send("payload=%7B%22type%22%3A%22shortcut%22%7D", form), [200, '{"text":"größer"}']);
  assert.deepEqual(await send('{"event":{}}'), [200, ""]);
  assert.deepEqual(taken, ['{"command":"/ops","text":"a b"}', '{"type":"shortcut"}', '{"event":{}}']);
});

test("Slack's challenge is answered only if it is signed, and malformed JSON is refused", async (t) => {
  const { send } = await receiving(t, () => assert.fail());
  const challenge = '{"type":"url_verification","challenge":"c"}';
  assert.deepEqual(await send(challenge, "application/json", { secret: "other" }), [401, ""]);
  assert.deepEqual(await send(challenge), [200, '{"challenge":"c"}']);
  assert.deepEqual(await send("{"), [400, ""]);
  assert.deepEqual(await send("payload=%7B", form), [400, ""]);
});

test("an event is acknowledged although its handler fails", async (t) => {
  const { send } = await receiving(t, () => Promise.reject(new Error("a fault")));
  assert.deepEqual(await send('{"event":{}}'), [200, ""]);
});

test("after three seconds Slack gets an error, and a later acknowledgement fails", async (t) => {
  const taken = Promise.withResolvers<Ack>();
  const { send } = await receiving(t, async (_, ack) => taken.resolve(ack));
  const timers = t.mock.method(globalThis, "setTimeout");
  const answer = send("command=%2Fops", form);
  const ack = await taken.promise;
  const timer = timers.mock.calls.findLast(({ arguments: [, ms] }) => ms === 3_000) ?? assert.fail();
  clearTimeout(timer.result);
  timer.arguments[0]();
  assert.deepEqual(await answer, [404, ""]);
  await assert.rejects(ack(), /too late/);
});

test("a fault on another path is answered with 500, and a port in use fails the start", async (t) => {
  const { send, listenAgain } = await receiving(t, () => assert.fail());
  assert.deepEqual(await send("{}", "application/json", { path: "/other" }), [500, ""]);
  await assert.rejects(listenAgain(), /EADDRINUSE/);
});
