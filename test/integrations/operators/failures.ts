// Shared tests that nothing runs twice when the broker, an operator or its platform fails.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { seed } from "../../../demo/fakes/operators/fake.ts";
import type { JsonObject } from "../../../src/core/json/json.ts";
import { type Broker, BrokerFailure } from "../../../src/core/ports/broker.ts";
import type { Effect } from "../../../src/core/ports/effects.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import * as ofOperator from "../../../src/integrations/operators/operator-effect.ts";
import { readRegistry } from "../../../src/integrations/operators/registry.ts";
import {
  flattenResource,
  registrationId,
  resourceEffect,
} from "../../../src/integrations/operators/resource-effect.ts";
import { requireServer } from "../../../src/integrations/operators/resources.ts";
import { silentForMs } from "../../../src/integrations/operators/watch.ts";
import { attemptHoldMs, maxAttempts } from "../../../src/operator-kit/advance.ts";
import { natsApiOf } from "../../../src/operator-kit/manifest.ts";
import type { Operator } from "../../../src/operator-kit/operator.ts";
import { type Action, commandLifeMs, protocol } from "../../../src/operator-kit/protocol.ts";
import { serveOn } from "../../../src/operator-kit/serve.ts";
import { soon } from "../../contracts/broker.ts";
import { JumpClock } from "../../support/jump-clock.ts";
import { platform } from "./platform.ts";

let count = 0;
const quick = { table: "shop.orders", seconds: 0 };

/** A registered operator of its own, whose stream holds two commands and whose duplicate window is 100 ms. */
async function stage(t: TestContext, broker: Broker) {
  count += 1;
  const name = `op-${count}`;
  const { command: route, query } = natsApiOf(name, "export");
  const clock = new JumpClock();
  const on = { broker, title: "Operators" };
  const { runs, operator } = platform();
  await broker.makeStream(route, { maxMessages: 2, duplicateWindowMs: 100 });
  await seed(on, { name, operator, specs: {} });
  const registry = async () => {
    const read = await readRegistry(on);
    return isRefusal(read) ? assert.fail(read.message) : read;
  };
  const server = requireServer(await registry(), name, "export");
  assert.ok(!isRefusal(server));
  async function serve(own: Partial<Operator> = {}, through = broker) {
    const log = { warn: () => undefined };
    const served = await serveOn({ name, operators: [{ ...operator, ...own }], broker: through, clock, log });
    t.after(() => served.stop());
    await soon("it listens", () => broker.request(query.subject, ""));
    return served;
  }
  function effect(
    key: string,
    { action = "apply" as Action, after = "", spec = quick as JsonObject, through = broker, of = name } = {},
  ) {
    const input = {
      operator: name,
      type: "export",
      ...flattenResource({ version: "v1beta", owner: "Ana", description: "", tags: [], spec }),
    };
    const before = {
      registration: registrationId(server as Exclude<typeof server, { kind: "refusal" }>),
      "last command": after,
    };
    const change = {
      kind: "effect",
      system: "operators",
      effect: `resource-${action}`,
      on: `public/${of}`,
      input,
      before,
    } as const;
    return resourceEffect({ ...on, broker: through }, change, { action, key });
  }
  /** Each wait of the following lets `stepMs` pass. */
  async function end(one: Effect, stepMs = 0) {
    const hurried = { now: () => clock.now(), wait: () => clock.wait(2).then(() => clock.jump(stepMs)) };
    const outcome = await one.follow?.(t.signal, () => undefined, { answer: "", clock: hurried });
    return `${outcome?.kind}: ${outcome?.message}`;
  }
  const send = (one: Effect) => one.send(8_000, clock.now());
  const run = (one: Effect, stepMs = 0) => send(one).then(() => end(one, stepMs));
  return { name, on, server, route, query, clock, runs, operator, registry, serve, effect, send, end, run };
}

export function operatorFailureTests(called: string, broker: Broker): void {
  test(`${called}: a command that comes again after the duplicate window runs nothing, however old it is`, async (t) => {
    const { serve, effect, run, runs, route, name } = await stage(t, broker);
    await serve();
    const sent: string[] = [];
    const noting: Broker = {
      ...broker,
      publish: (to, id, text) => broker.publish(to, id, sent[sent.push(text) - 1] ?? ""),
    };
    assert.match(await run(effect("k0", { through: noting })), /^reached/);
    const replay = () =>
      soon("it is stored again", async () => (await broker.publish(route, "k0", sent[0] ?? "")) === "stored");
    await replay();
    assert.match(await run(effect("k1", { action: "delete", after: "k0" })), /^reached/);
    // So many refused commands that the operator no longer lists the first.
    for (let stale = 0; stale < 50; stale += 1)
      await soon("room", () => broker.publish(route, `s${stale}`, (sent[0] ?? "").replace('"k0"', `"s${stale}"`)));
    await replay();
    await soon("all are taken", async () =>
      /"key":"k0","refused":"the resource changed/.test(
        (await broker.get(`countersign-operator-${name}`, `export.public.${name}`))?.text ?? "",
      ),
    );
    assert.equal(runs.length, 1);
  });

  test(`${called}: a lost acknowledgement is unknown, also when the repeat is refused, and the command runs once`, async (t) => {
    const { serve, effect, send, end, runs } = await stage(t, broker);
    const lost: Broker = {
      ...broker,
      publish: (...args) => broker.publish(...args).then(() => Promise.reject(new BrokerFailure("unanswered", "lost"))),
    };
    const full: Broker = {
      ...broker,
      publish: () => Promise.reject(new BrokerFailure("refused", "the stream is full")),
    };
    assert.equal((await send(effect("k", { through: lost }))).kind, "unknown");
    assert.equal((await send(effect("k", { through: full }))).kind, "unknown");
    assert.equal((await send(effect("k"))).kind, "done");
    await serve();
    assert.match(await end(effect("k")), /^reached/);
    assert.deepEqual(
      [await effect("k").readState(), await effect("other").readState(), runs.length],
      ["done", "other", 1],
    );
  });

  test(`${called}: a full stream refuses, and a command that waits in it keeps its operator from being deleted`, async (t) => {
    const { effect, send, registry, name, on, server } = await stage(t, broker);
    for (const key of ["a", "b"]) await send(effect(key, { of: `${name}-${key}` }));
    assert.match(JSON.stringify(await send(effect("c"))), /"refused".*the stream is full/);
    assert.equal((await registry()).claims[`public/${name}`], undefined);
    const change = {
      kind: "effect",
      system: "operators",
      effect: "operator-delete",
      on: name,
      input: { name },
    } as const;
    const deleting = ofOperator.operatorEffect(on, { ...change, before: ofOperator.flattenOperator(server.operator) });
    assert.match(JSON.stringify(await send(deleting)), /"refused".*2 dependent resources/);
  });

  test(`${called}: an operator that is gone ends in not confirmed, and does not run the command when it is back too late`, async (t) => {
    const { serve, effect, run, end, runs } = await stage(t, broker);
    assert.match(await run(effect("k"), commandLifeMs), /^aborted: The operator op-\d+ can't be asked: nobody listens/);
    await serve();
    assert.match(await end(effect("k")), /^failed.*expired/);
    assert.deepEqual(runs, []);
  });

  test(`${called}: an operator that dies between the start and its record finds the run again`, async (t) => {
    const { serve, effect, send, end, runs, clock } = await stage(t, broker);
    const dying: Broker = {
      ...broker,
      set: (...args) => (runs.length > 0 ? Promise.reject(new Error("killed")) : broker.set(...args)),
    };
    const first = await serve({}, dying);
    await send(effect("k"));
    await soon("it started", async () => runs.length === 1);
    await first.stop();
    await serve();
    clock.jump(attemptHoldMs + 1);
    assert.match(await end(effect("k")), /^reached/);
    assert.equal(runs.length, 1);
  });

  test(`${called}: of two replicas, one starts the run while the other waits`, async (t) => {
    const { serve, effect, send, end, operator, clock } = await stage(t, broker);
    const [slow, calls] = [Promise.withResolvers<void>(), [] as boolean[]];
    const apply: Operator["apply"] = (resource, call) => {
      calls.push(call.isRepeat);
      return slow.promise.then(() => operator.apply(resource, call));
    };
    await serve({ apply });
    await send(effect("k"));
    await soon("the call", async () => calls.length === 1);
    let looks = 0;
    await serve({ apply }, { ...broker, values: (...args) => broker.values(...args).finally(() => (looks += 1)) });
    await soon("the second has looked", async () => {
      if (looks === 1) clock.jump(200);
      return looks > 1;
    }).finally(() => slow.resolve());
    assert.match(await end(effect("k")), /^reached/);
    assert.deepEqual(calls, [false]);
  });

  test(`${called}: a platform that never says whether the run started ends in not confirmed`, async (t) => {
    const { serve, effect, run } = await stage(t, broker);
    let calls = 0;
    await serve({
      async apply() {
        calls += 1;
        if (calls === 1) throw new Error("socket hang up");
        return { kind: "refused", says: "401" };
      },
    });
    assert.match(await run(effect("k"), 5_000), /^aborted: The run of .* may have started\. 5 attempts/);
    assert.equal(calls, maxAttempts);
  });

  test(`${called}: a stop that the platform refuses fails, and a platform that falls silent confirms nothing`, async (t) => {
    const { serve, effect, send, run, end, runs, operator } = await stage(t, broker);
    let [isSilent, asked] = [false, false];
    await serve({
      remove: async () => ({ kind: "refused", says: "not allowed" }),
      query: async (...args) => {
        asked = true;
        return isSilent ? { kind: "unknown", says: "502" } : operator.query(...args);
      },
    });
    await send(effect("k", { spec: { table: "shop.orders" } }));
    await soon("it runs", async () => asked);
    assert.match(
      await run(effect("stop", { action: "stop", after: "k" })),
      /^failed.*did not stop the run: not allowed/,
    );
    isSilent = true;
    assert.match(await end(effect("k"), silentForMs / 4), /^aborted: .* was last seen running\. Now unclear: 502/);
    assert.equal(runs.length, 1);
  });

  test(`${called}: an answer about another run, another resource or in another protocol is never done`, async (t) => {
    const { effect, end, query, name } = await stage(t, broker);
    const state = {
      workspace: "public",
      name,
      status: "active",
      generation: "k",
      doubt: "",
      commands: [{ key: "k", refused: null }],
      resource: { version: "v1beta", owner: "", description: "", tags: [], spec: {} },
      run: { key: "k", runtime: "succeeded", says: "", metadata: {} },
    };
    let reply: JsonObject = {};
    const ending = new AbortController();
    const ended = broker.respond(
      query.subject,
      async () => JSON.stringify({ protocol, operator: name, type: "export", state, ...reply }),
      ending.signal,
    );
    t.after(() => Promise.all([ending.abort(), ended]));
    await soon("it listens", () => broker.request(query.subject, ""));
    assert.match(await end(effect("k")), /^reached/);
    const lies = [
      { run: { ...state.run, key: "old" } },
      { name: "other" },
      { commands: [] },
      { run: { ...state.run, runtime: "fine" } },
    ];
    for (reply of [...lies.map((lie) => ({ state: { ...state, ...lie } })), { protocol: "v2" }, { operator: "other" }])
      assert.match(await end(effect("k"), silentForMs), /^aborted/, JSON.stringify(reply));
  });
}
