// The contract tests of a message broker, shared by the in-memory fake and NATS.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { Broker } from "../../src/core/ports/broker.ts";
import { until } from "../cluster/until.ts";

export const soon = <T>(what: string, ask: () => Promise<T | undefined | false>): Promise<T> =>
  until({ what, withinMs: 60_000, everyMs: 5 }, async () => (await ask()) || undefined);

const roomy = { maxMessages: 100, duplicateWindowMs: 120_000 };

function listening(t: TestContext, listen: (signal: AbortSignal) => Promise<void>): () => Promise<void> {
  const ending = new AbortController();
  const ended = listen(ending.signal);
  const stop = () => {
    ending.abort();
    return ended;
  };
  t.after(stop);
  return stop;
}

export function brokerContract(called: string, broker: Broker): void {
  test(`${called}: a key is written only at the revision that was read`, async () => {
    assert.equal(await broker.get("cas", "a.b"), null);
    await assert.rejects(broker.set("cas", "a.b", { text: "early", revision: 0 }), { kind: "refused" });
    await broker.makeBucket("cas");
    const racing = ["one", "two"].map((text) => broker.set("cas", "a.b", { text, revision: 0 }));
    assert.deepEqual((await Promise.all(racing)).sort(), [false, true]);
    await broker.makeBucket("cas");
    const { revision } = (await broker.get("cas", "a.b")) ?? assert.fail();
    assert.equal(await broker.set("cas", "a.b", { text: "drei ü", revision }), true);
    assert.equal(await broker.set("cas", "a.b", { text: "four", revision }), false);
    await broker.set("cas", "ab.c", { text: "another prefix", revision: 0 });
    assert.deepEqual(await broker.values("cas", "a"), ["drei ü"]);
    assert.deepEqual(await broker.values("cas", "z"), []);
    await assert.rejects(broker.set("cas", "big", { text: "x".repeat(1_100_000), revision: 0 }), /too large/);
  });

  test(`${called}: an id is stored once within the duplicate window, and again after it`, async () => {
    const [long, short] = [
      { stream: "long", subject: "long.a" },
      { stream: "short", subject: "short.a" },
    ];
    await broker.makeStream(long, roomy);
    assert.equal(await broker.publish(long, "id", "a"), "stored");
    assert.equal(await broker.publish(long, "id", "a"), "duplicate");
    await broker.makeStream(short, { ...roomy, duplicateWindowMs: 100 });
    await broker.publish(short, "id", "a");
    await soon("the window is over", async () => (await broker.publish(short, "id", "a")) === "stored");
  });

  test(`${called}: a full stream refuses, and so does a subject without a stream`, async () => {
    const route = { stream: "full", subject: "full.a" };
    await broker.makeStream(route, { ...roomy, maxMessages: 1 });
    await broker.makeStream(route, roomy);
    await broker.publish(route, "1", "a");
    await assert.rejects(broker.publish(route, "2", "b"), { kind: "refused", message: "the stream is full" });
    assert.equal(await broker.publish(route, "1", "a"), "duplicate");
    await assert.rejects(broker.publish({ ...route, subject: "other" }, "3", "c"), { kind: "refused" });
  });

  test(`${called}: messages come in order, and one that was not taken comes again first`, async (t) => {
    await broker.makeStream({ stream: "work", subject: "work.*" }, roomy);
    for (const text of ["a", "b"]) await broker.publish({ stream: "work", subject: `work.${text}` }, text, text);
    const seen: string[] = [];
    const take = async (text: string) => {
      if (seen.push(text) === 1) throw new Error("not now");
    };
    listening(t, (signal) => broker.consume("work", take, signal));
    await soon("three deliveries", async () => seen.length >= 3);
    assert.deepEqual(seen, ["a", "a", "b"]);
  });

  test(`${called}: a request is answered while somebody listens`, async (t) => {
    await assert.rejects(broker.request("ask.a", "?"), { kind: "nobody-listens" });
    const stop = listening(t, (signal) => broker.respond("ask.*", async (text) => `${text}!`, signal));
    assert.equal(await soon("an answer", () => broker.request("ask.a", "?")), "?!");
    await stop();
    await assert.rejects(broker.request("ask.a", "?"), { kind: "nobody-listens" });
  });
}
