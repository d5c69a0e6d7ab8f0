// Tests which of a watch's messages go to an incident, and what becomes of them there.
import assert from "node:assert/strict";
import { test } from "node:test";
import { notice } from "../../../src/core/messages/notice.ts";
import { dayMs, hourMs, minuteMs } from "../../../src/core/time/duration.ts";
import { declare, open, over, startChannel, watchOf } from "./channel.ts";

const counts = (channel) => [channel.texts("C1").length, channel.texts("INC").length];
const saying = (text: string) => open("checkout", { message: notice("warn", [text]) });

test("what belongs to an open incident goes there once, and comes to the channel if it outlasts the incident", async (t) => {
  const channel = await startChannel(t);
  await channel.watch([watchOf("C1"), watchOf("C2")]);
  await declare(channel);
  await channel.see([open("checkout"), open("search")]);
  await channel.see([open("checkout")], { channelId: "C2" });
  assert.deepEqual([channel.texts("INC").length, channel.texts("C1").length, channel.texts("C2").length], [1, 1, 0]);
  assert.doesNotMatch(channel.texts("INC")[0], /Declare|Mute/);
  await declare(channel, { state: "resolved" });
  await channel.pass(minuteMs);
  assert.match(channel.texts("C2")[0], /checkout crashes.*Declare/);
});

test("a message links to the incident that is declared about it", async (t) => {
  const channel = await startChannel(t);
  await channel.see([open("checkout")]);
  await declare(channel);
  await channel.pass(minuteMs);
  assert.match(channel.texts()[0], /Incident inc-1: .*INC/);
  assert.doesNotMatch(channel.texts()[0], /Declare/);
});

test("Guarantee (watches): A watch never names a private incident, and posts what belongs to it only there", async (t) => {
  const channel = await startChannel(t);
  await channel.see([open("checkout")]);
  await declare(channel, { isPrivate: true });
  await channel.pass(minuteMs);
  await channel.see([open("checkout", { key: "another cause" })]);
  assert.equal(channel.texts().length, 1);
  assert.doesNotMatch(channel.texts()[0], /inc-1|INC/);
  assert.equal(channel.texts("INC").length, 1);
});

for (const [what, changes, shared] of [
  ["a drill", { isDrill: true }, []],
  ["an incident about a whole cluster", { service: { cluster: "production", namespace: null, name: null } }, []],
  ["an incident in another cluster", { service: { cluster: "staging", namespace: "shop", name: null } }, []],
  ["an incident whose channel is shared outside", {}, ["INC"]],
])
  test(`${what} takes no workload's problem from the channel`, async (t) => {
    const channel = await startChannel(t, { shared });
    await declare(channel, changes);
    await channel.see([open("checkout")]);
    assert.deepEqual([channel.texts().length, channel.texts("INC").length], [1, 0]);
  });

for (const [isPrivate, access, expected] of [
  [false, "denied", [1, 0]],
  [false, "wrong-channel", [1, 0]],
  [false, "unknown", [1, 0]],
  [true, "denied", [1, 0]],
  [true, "wrong-channel", [0, 0]],
  [true, "unknown", [0, 0]],
])
  test(`a ${isPrivate ? "private" : "public"} incident whose access is ${access} is shown nothing`, async (t) => {
    const channel = await startChannel(t);
    channel.answers.access = access;
    await declare(channel, { isPrivate });
    await channel.see([open("checkout")]);
    await channel.pass(minuteMs);
    assert.deepEqual(counts(channel), expected);
    if (isPrivate) assert.doesNotMatch(channel.texts().join(), /inc-1|INC/);
    await declare(channel, { isPrivate, state: "resolved" });
    await channel.pass(minuteMs);
    assert.deepEqual(counts(channel), [1, 0]);
  });

test("the declarer is checked for each namespace, for a Rollout, and for the whole cluster if a node is named", async (t) => {
  const channel = await startChannel(t);
  await declare(channel);
  const [checkout] = open("checkout").about;
  const rollout = { ...checkout, kind: "Rollout", namespace: "data" };
  await channel.see([open("checkout", { about: [checkout, rollout, { ...checkout, kind: "Node", namespace: "" }] })]);
  assert.deepEqual(
    channel.answers.scopes.map(({ namespace, workload }) => [namespace, workload?.kind]),
    [
      ["shop", undefined],
      ["data", "Rollout"],
      [null, undefined],
    ],
  );
});

test("what belongs to a private incident waits for its channel", async (t) => {
  const channel = await startChannel(t);
  channel.answers.access = "unknown";
  await declare(channel, { isPrivate: true, channelId: null });
  await channel.see([open("checkout")]);
  channel.answers.access = "allowed";
  await declare(channel, { isPrivate: true });
  await channel.pass(minuteMs);
  assert.deepEqual(counts(channel), [0, 1]);
});

test("an incident gets no update once it may not see it, or its channel is shared outside", async (t) => {
  const shared = [];
  for (const close of [(channel) => Object.assign(channel.answers, { access: "denied" }), () => shared.push("INC")]) {
    const channel = await startChannel(t, { shared });
    await declare(channel);
    await channel.see([saying("first")]);
    close(channel);
    await channel.see([saying("second")]);
    assert.match(channel.texts("INC")[0], /Continues in the channel/);
    assert.match(channel.texts()[0], /second/);
  }
});

test("the old channel of an incident that is made private gets no update", async (t) => {
  const channel = await startChannel(t);
  await declare(channel);
  await channel.see([saying("first")]);
  await declare(channel, { isPrivate: true, channelId: "PRIVATE" });
  await channel.see([saying("second")]);
  assert.match(channel.texts("INC")[0], /No longer updated here/);
  assert.match(channel.texts("PRIVATE")[0], /second/);
  assert.deepEqual(channel.texts(), []);
});

test("Guarantee (watches): A cause that comes back during a private incident changes no message outside it", async (t) => {
  for (const isMuted of [false, true]) {
    const channel = await startChannel(t);
    await channel.see([open("checkout")]);
    if (isMuted) await channel.mute({ ...channel.known().notices[0], until: channel.now() + dayMs });
    await channel.see([over("checkout")]);
    const before = channel.texts();
    await declare(channel, { isPrivate: true });
    await channel.pass(hourMs);
    await channel.see([open("checkout", { since: channel.now() })]);
    await channel.pass(hourMs);
    assert.deepEqual(channel.texts(), before);
    assert.match(channel.texts("INC")[0], /"icon":"warn".*checkout crashes/);
  }
});

test("a cause that comes back after its incident has ended is posted in the channel at once", async (t) => {
  const channel = await startChannel(t);
  await declare(channel);
  await channel.see([open("checkout")]);
  await declare(channel, { state: "resolved" });
  await channel.see([over("checkout")]);
  await channel.see([open("checkout", { since: channel.now() })]);
  assert.deepEqual(counts(channel), [1, 1]);
  assert.match(channel.texts("INC")[0], /Over after/);
});

test("the message that channels share in an incident is open while one of them sees it so", async (t) => {
  const channel = await startChannel(t);
  const all = ["C1", "C2", "C3"];
  await channel.watch(all.map((one) => watchOf(one)));
  await declare(channel);
  for (const channelId of all) await channel.see([open("checkout")], { channelId });
  await channel.see([over("checkout")]);
  await channel.restart();
  await channel.watch([watchOf("C1"), watchOf("C3")]);
  assert.equal(channel.sends(), 1);
  await channel.see([over("checkout")], { channelId: "C3" });
  assert.match(channel.texts("INC").join(), /Over after/);
  assert.equal(channel.sends(), 2);
});

test("the message in an incident says where a cause that outlasts it continues", async (t) => {
  const channel = await startChannel(t);
  await channel.watch([watchOf("C1"), watchOf("C2")]);
  await declare(channel);
  for (const channelId of ["C1", "C2"]) await channel.see([open("checkout")], { channelId });
  await declare(channel, { state: "resolved" });
  await channel.pass(minuteMs);
  assert.match(
    channel.texts("INC").join(),
    /"icon":"info".*Continues in the channel that watches it: checkout crashes/,
  );
});

test("what outlasts an incident waits until its watch's rights are confirmed", async (t) => {
  const channel = await startChannel(t);
  await declare(channel);
  await channel.see([open("checkout")]);
  await declare(channel, { state: "resolved" });
  channel.answers.holds = false;
  await channel.pass(minuteMs);
  assert.equal(channel.sends(), 1);
  channel.answers.holds = true;
  await channel.pass(minuteMs);
  assert.deepEqual(counts(channel), [1, 1]);
});
