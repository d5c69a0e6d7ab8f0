// Tests who is handed a recording, and which shells have none.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../../src/core/refusal.ts";
import { hourMs } from "../../../src/core/time/duration.ts";
import { anyAgent } from "../../../src/features/shells/poll.ts";
import { closeFromStore, closeRecording } from "../../../src/features/shells/recording/close.ts";
import { handOverRecording } from "../../../src/features/shells/recording/hand-over.ts";
import { makePolicy, makeRule } from "../../approvals/make.ts";
import { sharedStore } from "../../dispatch/on-store.ts";
import { noClusters } from "../../dispatch/scripted-object.ts";
import { sampleShell } from "../../store/shell-samples.ts";
import { exited, openRecorder } from "./recording-fixture.ts";
import { holder, ShellStage } from "./stage.ts";

const store = await sharedStore();
const deps = { ...new ShellStage().deps, store };
const { id } = sampleShell();
await (await openRecorder(deps)).finish(exited);

const put = (shell) => store.transact((tx) => tx.shells.put(sampleShell(shell)));

/** Returns the file's name, or the refusal. */
async function download(shell, { person = holder, ...more } = {}) {
  const { name, message } = await handOverRecording({ ...deps, ...more }, shell, person);
  return name ?? message;
}

test("a recording is handed to a person whom a rule permits it", async () => {
  assert.equal(await download(id), `${id}.cast`);
  assert.match(await download(id, { policy: () => makePolicy([]) }), /does not let you watch/);
});

test("no rule hands a recording to an agent, or to what runs in a person's name", async () => {
  const allow = (agent) => makeRule(`agent-${agent}`, { verbs: ["recording"], agent }, { kind: "allow" });
  const policy = () => ({ ...makePolicy([allow(true), allow(false)]), agents: {} });
  assert.equal(await download(id, { policy }), `${id}.cast`);

  for (const more of [anyAgent, { runsAs: { user: "nightly", groups: [] } }])
    assert.match(await download(id, { policy, person: { ...holder, ...more } }), /does not let you watch/);
});

test("a recording of a removed cluster is handed to nobody", async () => {
  assert.match(await download(id, { clusters: noClusters }), /prod, which is no longer configured/);
});

test("no recording is handed over while the audit log can't be written", async () => {
  const checkAuditWritable = () => refuse("audit-unavailable", "The audit log is damaged.", "Tell the bot's admin.");
  assert.equal(await download(id, { checkAuditWritable }), "The audit log is damaged.");
});

test("a recording is refused after its time, even before it is erased", async () => {
  const after = (ms) => ({ clock: { now: () => deps.clock.now() + ms } });
  assert.equal(await download(id, after(hourMs - 1)), `${id}.cast`);
  assert.match(await download(id, after(hourMs)), /There is no recording/);
});

test("a shell that has not opened looks like one that does not exist", async () => {
  assert.match(await download("sh-unknown"), /There is no recording/);

  for (const [state, expected] of [
    ["waiting", /There is no recording/],
    ["confirmed", /There is no recording/],
    ["open", /has not ended/],
  ]) {
    await put({ id: "sh-early", state });
    assert.match(await download("sh-early"), expected, state);
  }
});

test("a shell that ended without a recording is not reported as damaged", async () => {
  await put({ id: "sh-empty" });
  await closeFromStore(deps, "sh-empty", exited);
  assert.match(await download("sh-empty"), /The audit log has no hash/);
});

test("a recording with another hash than the audited one is not handed over", async () => {
  await openRecorder(deps, { id: "sh-other" });
  await closeRecording(deps, "sh-other", { ...exited, file: { bytes: 1, sha256: "00" }, isComplete: true });
  assert.match(await download("sh-other"), /does not match its hash/);
});

test("a replica that closes a shell late changes neither its end nor its erased recording", async () => {
  await (await openRecorder(deps, { id: "sh-erased" })).finish(exited);
  await store.transact((tx) => tx.recordings.setState("sh-erased", "erased"));
  await closeFromStore(deps, "sh-erased", { cause: "bot-died", exitCode: null });

  assert.equal((await store.shells.get("sh-erased")).end.cause, "exited");
  assert.equal((await store.recordings.get("sh-erased")).state, "erased");
});
