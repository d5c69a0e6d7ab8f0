// Tests the start of a shell's stream, and that nothing passes once its session has ended.
import assert from "node:assert/strict";
import { test } from "node:test";
import { endings } from "../../../src/features/shells/endings.ts";
import { startStream } from "../../../src/features/shells/stream.ts";
import { forbidden, ShellStage } from "./stage.ts";

function start({ session, shell, cluster }, recorded = []) {
  const recorder = { failed: Promise.withResolvers().promise, output: (bytes) => recorded.push(String(bytes)) > 0 };
  return startStream(session, { shell, cluster, stored: session.stored, recorder });
}

function endDuring({ cluster, session }, method) {
  const answer = cluster[method];
  cluster[method] = (call) => {
    session.end(endings.signedOut);
    return answer(call);
  };
}

test("output is recorded and shown only until the session ends", async () => {
  const at = new ShellStage();
  const recorded = [];
  assert.equal(await start(at, recorded), null);
  assert.notEqual(at.session.connection.onInput, null);

  at.streams[0].onOutput(Buffer.from("before"));
  at.session.end(endings.signedOut);
  at.streams[0].onOutput(Buffer.from("after"));

  assert.deepEqual(recorded, ["before"]);
  assert.deepEqual(at.shown, ["before"]);
});

test("the cluster is not called for a session that has ended", async (t) => {
  const at = new ShellStage();
  const terminal = t.mock.method(at.cluster, "terminal");
  at.session.end(endings.signedOut);
  await start(at);
  assert.equal(terminal.mock.callCount(), 0);
});

test("no command is sent if the session ends while the bot connects", async () => {
  const at = new ShellStage();
  endDuring(at, "terminal");
  await start(at);
  assert.deepEqual(at.streams, []);
});

test("no input is taken if the session ends while the pod is read again", async () => {
  const at = new ShellStage();
  endDuring(at, "read");
  await start(at);
  assert.equal(at.session.connection.onInput, null);
});

test("no input is taken for a pod that was replaced, or can't be read again", async () => {
  for (const [pod, expected] of [
    [{ metadata: { uid: "uid-2" } }, /deleted or replaced/],
    [forbidden, /The cluster forbids it/],
  ]) {
    const at = new ShellStage();
    at.pod = pod;
    assert.match((await start(at)).why, expected);
    assert.equal(at.session.connection.onInput, null);
  }
});

test("the holder learns whether the command of a stream that failed may have run", async () => {
  for (const [answer, expected] of [
    [{ kind: "refused", refusal: forbidden }, /^refused: The cluster forbids it/],
    [{ kind: "unknown", says: "No answer came." }, /^cut: .* may have run\. No answer came/],
  ]) {
    const at = new ShellStage();
    at.cluster.terminal = async () => answer;
    at.session.end(await start(at));

    const [{ type, text }] = at.said;
    assert.match(`${type}: ${text}`, expected);
  }
});

test("a terminal is told only the first reason for its end", () => {
  const { session, said } = new ShellStage();
  session.end(endings.stopping);
  session.end(endings.disconnected);
  assert.deepEqual(said, [{ type: "retry", text: "The bot is stopping." }]);
});
