// Tests what “it” stands for, and for whom, on two clusters that have the same names.

import assert from "node:assert/strict";
import { test } from "node:test";
import { verbs as realVerbs } from "../../../../src/commands/index.ts";
import { minuteMs } from "../../../../src/core/time/duration.ts";
import { replyAs } from "../../../../src/dispatch/handle.ts";
import { shareConversations } from "../../../../src/language/guessing/conversation/memory.ts";
import { handle } from "../../../../src/language/handle-line.ts";
import { language } from "../../../../src/language/index.ts";
import { parse } from "../../../../src/language/parse/parse.ts";
import { makePerson, makeRule, start } from "../../../approvals/make.ts";
import { clustersOf } from "../../../dispatch/clusters.ts";
import { fakeHandling, inputOf, person } from "../../../dispatch/fake-handling.ts";

const objects = ["shop/deployments/web", "shop/statefulsets/cart", "/nodes/node-1"];
const web = "west:shop/deployment/web";

/** Reads answer without a cluster. */
const answer = () => ({ summary: "an answer", parts: [], attachments: [] });
const verbs = new Map(
  [...realVerbs].map(([name, verb]) => [
    name,
    verb.kind === "read" ? { ...verb, needs: [], looksAt: undefined, ready: answer } : verb,
  ]),
);

/** A change that got as far as its plan would be refused as “planned”. */
function startConversation({ more = [], rules = undefined, store = {} } = {}) {
  const base = fakeHandling(rules);
  const clusters = clustersOf(
    { cluster: "east", namespaces: ["shop"], objects: [...objects, ...more], isDefault: true },
    { cluster: "west", namespaces: ["shop"], objects },
  );
  for (const { name } of clusters.all())
    Object.assign(clusters.get(name), {
      shared: { list: async () => ({ items: [] }) },
      overview: () => null,
      helm: async () => ({ releases: async () => [] }),
      kindOfManifest: async () => ({}),
      mayRead: async () => true,
    });
  const time = { now: start };
  const deps = {
    ...base.deps,
    clusters,
    verbs,
    language,
    clock: { ...base.deps.clock, now: () => time.now },
    store: { ...base.deps.store, ...store },
    checkChangesAllowed: () => ({ kind: "refusal", code: "halted", message: "planned", hint: "" }),
  };
  const handling = { ...base, deps, portsFor: () => ({ clusters }), reads: { note() {} } };
  const reply = (text, origin = {}) => handle(handling, inputOf(text, origin));
  /** The command that ran, the commands that are offered, or the refusal. */
  const say = async (text, origin = {}) => {
    const { kind, ran, refusal } = await reply(text, origin);
    if (kind !== "refusal") return kind === "message" ? `ran ${ran ?? text}` : kind;
    return refusal.choices?.map(({ command }) => `[${command}]`).join(" ") || refusal.message;
  };
  /** One round of the background work that stores the lines. */
  const share = () => shareConversations({ ...deps, clock: { wait: async () => {} } }, AbortSignal.abort());
  return { handling, time, say, reply, share };
}

const unknown = /^The bot can't tell what/;

test("Guarantee (conversation): a change of “it” is only offered, also where it needs no approval or opens a form", async () => {
  const { say } = startConversation();
  assert.equal(await say("restart west:web"), "planned");
  assert.equal(await say("restart it"), `[restart ${web}]`);
  assert.equal(await say("scale it 4 because it is slow"), `[scale ${web} 4 because it is slow]`);
  assert.equal(await say("scale it"), `[scale ${web}]`);
  assert.equal(await say("suspend it"), `[pause ${web}]`);
});

test("Guarantee (conversation): “it” keeps its kind, namespace and cluster", async () => {
  const { say } = startConversation();
  await say("status west:web");
  assert.equal(await say("please bounce it"), `[restart ${web}]`);
  assert.equal(await say("show me its logs"), `ran logs ${web}`);
  assert.equal(await say("same for cart"), "ran logs west:shop/statefulset/cart");
  assert.equal(await say("restart them"), `[restart ${web}] [restart west:shop/statefulset/cart]`);
  await say("status west:web");
  for (const line of ["restart it --cluster east", "restart it on east"])
    assert.match(await say(line), /That is not in “east”/);
  for (const line of ["delete that pod", "delete its pods"]) assert.match(await say(line), unknown);
  await say("describe west:node/node-1");
  for (const line of ["scale it to 4", "bounce it", "roll it back"])
    assert.doesNotMatch(await say(line), /\[(?:scale|restart|rollback)|planned/, line);
});

test("Guarantee (conversation): a real name and a name in the same line win over “it”", async () => {
  const { say } = startConversation({ more: ["shop/deployments/it", "shop/configmaps/that"] });
  await say("status west:web");
  assert.equal(await say("restart it"), "planned");
  for (const line of ["get configmap that", "cart hangs, restart that one", "billing hangs, restart this"]) {
    await say("status west:web");
    assert.doesNotMatch(await say(line), /web/, line);
  }
});

test("the last target is one person's, in one channel, for a short time", async () => {
  const { say, time } = startConversation();
  await say("status west:web");
  assert.match(await say("restart it", { channelId: "C9" }), unknown);
  assert.match(await say("restart it", { account: makePerson("U0BEN0001", []).account }), unknown);
  time.now += 15 * minuteMs;
  assert.match(await say("restart it"), unknown);
  for (const line of ["status nowhere", "restrat east:cart", "get pods"]) {
    await say("status west:web");
    await say(line);
    assert.match(await say("restart it"), unknown, line);
  }
});

test("Guarantee (conversation): buttons, agents and runbooks neither use nor set a last target", async () => {
  const { say, handling } = startConversation();
  const unattended = (text) =>
    replyAs(handling, { ...inputOf(text), isFromPerson: undefined }, { parsed: parse(text, verbs), person });
  await say("status west:web", { surface: "button" });
  await unattended("status west:web");
  assert.match(await say("restart it"), unknown);
  await say("status west:web");
  assert.doesNotMatch(await say("restart it", { surface: "button" }), /web/);
  await say("status west:web");
  assert.match((await unattended("restart it")).refusal.message, /“it”/);
  await say(`history ${web}`, { surface: "button" });
  assert.equal(await say("restart it"), `[restart ${web}]`);
  await say("history east:shop/deployment/web", { surface: "button" });
  assert.match(await say("restart it"), unknown);
});

test("Guarantee (conversation): a thread tells nobody a name that they may not read", async () => {
  const request = {
    id: "r-4k7m2qx",
    requester: { userId: "U0BEN0001" },
    invocation: { verb: "restart", args: { target: "west:shop/deployments.apps/web" } },
    plan: { title: "Restart web", changes: [] },
  };
  const store = {
    requests: { list: async ({ cardTs }) => (cardTs === "1.1" ? [request] : []) },
    outbox: { keyOf: async () => null },
  };
  const thread = { threadTs: "1.1", surface: "thread" };
  assert.equal(await startConversation({ store }).say("restart it", thread), `[restart ${web}]`);
  const rules = [makeRule("restart", { verbs: ["restart"] }, { kind: "allow" })];
  const incidents = {
    privateIncidentsFor: async () => new Map([[request.id, "inc-1"]]),
    get: async () => null,
    wasPrivate: async () => true,
  };
  for (const options of [{ store, rules }, { store: { ...store, incidents } }])
    for (const line of ["restart it", "undo that", "cancel it"]) {
      const { refusal } = await startConversation(options).reply(line, thread);
      assert.match(refusal.message, /^The bot can't tell/);
      assert.doesNotMatch(JSON.stringify(refusal), /web|r-4k7/);
    }
});

test("Guarantee (conversation): a replica knows the last target that another replica got", async () => {
  const rows = new Map();
  const conversations = { get: async (id) => rows.get(id) ?? null, put: async (row) => void rows.set(row.id, row) };
  const store = { exclusive: false, conversations, transact: (work) => work({ conversations }) };
  const [first, second] = [startConversation({ store }), startConversation({ store })];
  await first.say("status east:cart");
  await first.share();
  await second.say("status west:web");
  await second.share();
  assert.equal(await first.say("restart it"), `[restart ${web}]`);
});

test("with replicas, reads that come together cost one transaction, and none of them waits for it", async () => {
  const rows = new Map();
  const conversations = { get: async (id) => rows.get(id) ?? null, put: async (row) => void rows.set(row.id, row) };
  let transactions = 0;
  const transact = async (work) => {
    transactions += 1;
    await work({ conversations });
  };
  const { say, share } = startConversation({
    store: { exclusive: false, conversations, transact },
  });
  for (const target of ["east:cart", "west:cart", "east:web", "west:web"]) await say(`status ${target}`);
  assert.equal(transactions, 0);
  await share();
  assert.equal(transactions, 1);
  assert.equal(await say("restart it"), `[restart ${web}]`);
});

test("with replicas, a change is repeated from its request, unless the store has erased its arguments", async () => {
  const repeat = (invocation, plan) => {
    const request = {
      id: "r-4k7m2qx",
      deliveryKey: "slash:1",
      createdAt: start,
      endedAt: start,
      askedIn: { ts: null },
      invocation,
      plan: { changes: [], ...plan },
    };
    const store = {
      exclusive: false,
      conversations: { get: async () => null },
      requests: { list: async () => [request] },
    };
    return startConversation({ store }).say("same for cart");
  };
  const scale = (args) => ({ verb: "scale", args: { target: "west:shop/deployments.apps/web", ...args } });

  assert.equal(await repeat(scale({ replicas: "3" })), "[scale west:shop/statefulset/cart 3]");
  assert.equal(
    await repeat({ verb: "scale", args: {} }, { isRedacted: true }),
    "The bot has no command of yours to repeat for “cart”.",
  );
});
