// Tests that what is new and bad gets a new message, since an edit notifies nobody.
import assert from "node:assert/strict";
import { test } from "node:test";
import { dayMs, hourMs, minuteMs } from "../../../src/core/time/duration.ts";
import { initialNotifiedState, judgeNews } from "../../../src/features/watches/notices/needs-new-message.ts";
import { groupImpact } from "../../../src/features/watches/topics/alerts/groups.ts";
import { declare, open, over, startChannel } from "./channel.ts";

const crash = { causes: [["crash", "1"]], count: 1 };
const memory = { causes: [["memory"]], count: 1 };
const alerts = (severity: string, ...nodes: readonly string[]) =>
  groupImpact({ active: nodes.map((name) => ({ alert: { severity, object: { kind: "Node", name } } })) });
const words = (...all: readonly string[]) => ({ causes: all.map((one) => ["crash", "1", one]) });

for (const [what, told, state, minutes, seen, isNews] of [
  ["the same again", crash, "over", 5, crash, false],
  ["another cause after the end", crash, "over", 1, memory, true],
  ["another cause beside the first", crash, "open", 0, { causes: [...crash.causes, ...memory.causes] }, true],
  ["another exit code", crash, "open", 5, { causes: [["crash", "139"]] }, true],
  ["the cause of a hint", { causes: [[]] }, "open", 5, { ...crash, count: 3 }, false],
  ["a cause after a hint that ended", { causes: [[]] }, "over", 5, crash, true],
  ["another cause than a hint's neighbour", { causes: [[], ["crash"]] }, "open", 5, memory, true],
  ["a cause that can't be read for a moment", words("no key"), "open", 5, crash, false],
  ["a fourth wording of one crash", words("a", "b", "c"), "open", 5, words("d"), false],
  ["an outage after one pod", crash, "open", 1, { ...crash, level: 2 }, true],
  ["an outage that was under way", { ...crash, expectedLevel: 2 }, "open", 1, { ...crash, level: 2 }, false],
  ["an outage long after a moment's", { ...crash, expectedLevel: 2 }, "open", 9, { ...crash, level: 2 }, true],
  ["one more pod", crash, "open", 9, { ...crash, count: 2 }, false],
  ["many more pods", crash, "open", 9, { ...crash, count: 6 }, true],
  ["many more pods while it unfolds", crash, "open", 1, { ...crash, count: 6 }, false],
  ["another failure an hour later", crash, "open", 60, { ...crash, lastAt: hourMs }, false],
  ["another failure the next night", crash, "open", 1_440, { ...crash, lastAt: dayMs }, true],
  ["a warning that becomes critical", alerts("warning", "a"), "open", 5, alerts("critical", "a"), true],
  ["an alert that returns for another node", alerts("warning", "a"), "over", 5, alerts("warning", "b"), true],
])
  test(`${what} is ${isNews ? "a new message" : "an edit"}`, () => {
    const before = { state, muted: null, notified: initialNotifiedState(told, 0) };
    assert.equal(judgeNews(before, seen, minutes * minuteMs).isNews, isNews);
  });

test("an alert that outlasts its silence is news, and so is the return of what an earlier release stored", () => {
  const before = { state: "open", muted: null, notified: initialNotifiedState(alerts("warning", "a"), dayMs) };
  const silenced = judgeNews(before, alerts("warning"), dayMs + 1);
  assert.equal(silenced.isNews, false);
  assert.equal(
    judgeNews({ ...before, notified: silenced.notified }, alerts("warning", "a"), dayMs + hourMs).isNews,
    true,
  );
  assert.deepEqual(
    ["open", "over"].map((state) => judgeNews({ state, muted: null }, crash, dayMs).isNews),
    [false, true],
  );
});

test("Guarantee (watches): Another cause is a new message, also after the first turned green or was muted", async (t) => {
  const channel = await startChannel(t);
  const see = async (...observations) => {
    await channel.pass(minuteMs);
    await channel.see(observations);
  };
  await see(open("checkout", { impact: crash }), open("search", { impact: crash }));
  const { id } = channel.known().notices.find(({ key }) => key === "search");
  await channel.mute({ id, channelId: "C1", until: channel.now() + dayMs });
  await see(over("checkout"));
  await channel.restart();
  await see(open("checkout", { impact: memory }), open("search", { impact: memory }));
  assert.match(channel.texts()[0], /Over after/);
  assert.match(channel.texts()[1], /Got worse, and continues in a newer message/);
  for (const text of [channel.texts()[2], channel.texts()[3]]) assert.match(text, /crashes.*"Mute"/);
  for (const impact of [crash, memory, crash]) await see(open("search", { impact }));
  assert.equal(channel.texts().length, 4, "both causes are known by now");
});

test("another cause is a new message in an incident too", async (t) => {
  const channel = await startChannel(t);
  await declare(channel);
  for (const impact of [crash, memory, memory]) await channel.see([open("checkout", { impact })]);
  await channel.see([over("checkout")]);
  assert.deepEqual(
    channel.texts("INC").map((text) => /No longer updated|Over after/.exec(text)?.[0]),
    ["No longer updated", "Over after"],
  );
  assert.deepEqual(channel.texts(), []);
});

test("Guarantee (watches): What returns and lasts is posted again, however soon it returns", async (t) => {
  const channel = await startChannel(t);
  const both = () => [
    open("checkout", { since: channel.now() }),
    open("search", { since: channel.now(), impact: { causes: [], isIntermittent: true } }),
  ];
  await channel.see(both());
  await channel.see([over("checkout"), over("search")]);
  await channel.pass(2 * minuteMs);
  await channel.see(both());
  const counts: number[] = [];
  for (const minutes of [14, 1, 45, 720]) {
    await channel.pass(minutes * minuteMs);
    counts.push(channel.texts().length);
  }
  assert.deepEqual(counts, [2, 3, 4, 4]);
});

test("Guarantee (watches): A problem that joins a digest by an edit is posted anew within minutes", async (t) => {
  const channel = await startChannel(t, { limit: 1 });
  await channel.see([open("first"), open("second")]);
  await channel.pass(minuteMs);
  await channel.see([open("outage")]);
  assert.equal(channel.texts().length, 2);
  await channel.pass(minuteMs);
  assert.match(channel.texts()[2], /Digest: 1 more update.*outage crashes/);
  assert.doesNotMatch(channel.texts()[1], /outage/);
  await channel.pass(hourMs);
  assert.equal(channel.texts().length, 3);
});

test("news is a new message even if the clock has not moved since the last one", async (t) => {
  const channel = await startChannel(t);
  for (const impact of [{ causes: [] }, crash, memory]) await channel.see([open("checkout", { impact })]);
  assert.deepEqual(
    channel.texts().map((text) => text.includes("continues in a newer message")),
    [true, true, false],
  );
});
