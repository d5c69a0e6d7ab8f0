// Tests what the bot makes of a plugin's definition, of its results, and of its mistakes.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Clock } from "../../src/core/ports/clock.ts";
import { isRefusal, refuse as refuseAsBot } from "../../src/core/refusal.ts";
import { plugin as dataos } from "../../src/integrations/dataos/plugin.ts";
import { pluginSystem } from "../../src/integrations/system/plugin/load.ts";
import { type ApplyContext, type HttpClient, refuse } from "../../src/plugin/index.ts";
import flags, { enable } from "./fixtures/flags.ts";
import { serveFlags } from "./hosted.ts";

const { flag, server, hosted } = await serveFlags();
const said = (value: unknown): string => (isRefusal(value) ? value.message : assert.fail(JSON.stringify(value)));
const planWith = (more: object) => hosted({ plan: () => ({ title: "Enable", target: "cart", ...more }) }).plan();
const send = async (apply: (context: ApplyContext) => unknown) => (await hosted({ apply }).effect()).send(5_000, 0);
const after = { answer: "", clock: { wait: async () => undefined } as unknown as Clock };

test("a wrong definition is refused with the path of its mistake", () => {
  const verb = (more: object) => ({ ...flags, verbs: { enable: { ...enable, ...more } } });
  const cases: readonly (readonly [unknown, RegExp])[] = [
    [undefined, /no default export/],
    [{ apiVersion: 3, later: true }, /needs apiVersion 3, and this bot has 2/],
    [{ ...flags, verbs: {} }, /1 to 100 verbs/],
    [verb({ check: undefined }), /verbs\.enable\.check must be a function/],
    [verb({ examples: ["delete cart"] }), /begin with “flags enable”/],
    [verb({ params: { cluster: { type: "string", summary: "x" } } }), /“cluster” .* must be renamed/],
    [verb({ params: { via: { type: "string", summary: "x" } } }), /“via” .* must be renamed/],
  ];
  for (const [definition, error] of cases) assert.throws(() => pluginSystem(definition), error);
  assert.throws(() => pluginSystem(flags, "plugin-other"), /its name is “flags”/);
});

test("DataOS is a valid plugin", () => assert.equal(pluginSystem(dataos).verbs.length, 14));

test("Guarantee (plugins): A plugin can't set what relaxes the policy, or name another verb or server", async () => {
  assert.throws(() => hosted({ stops: true }), /the key “stops”/);
  assert.throws(() => hosted({ intent: "unfreeze" }), /intent must be one of/);
  for (const key of ["decidedAs", "system", "objects", "turn", "effect", "plan", "risk"])
    assert.match(said(await planWith({ [key]: {} })), new RegExp(`the key “${key}”`));
  const undo = { title: "Undo", verb: "enable", args: {} };
  assert.match(said(await planWith({ undo: { ...undo, verb: "delete" } })), /undo\.verb must be one of enable\./);
  assert.match(said(await planWith({ undo: { ...undo, args: { instance: "b" } } })), /the key “instance”/);
  assert.match(said(await hosted({ normalize: () => ({ cluster: "staging" }) }).plan()), /the key “cluster”/);
  assert.match(said(await planWith({ target: "ca\u200brt" })), /without invisible characters/);
  assert.partialDeepStrictEqual(await planWith({ undo }), {
    changes: [{ effect: "flags/enable" }],
    undo: { invocation: { verb: "flags/enable" } },
  });
});

test("rules see a default as if it had been typed, and wrong values never reach the plugin", async () => {
  const { system, plan } = hosted({
    params: {
      percent: { type: "integer", summary: "x", default: 5, max: 100 },
      zone: { type: "string", summary: "x", choices: ["eu", "us"] },
    },
  });
  assert.deepEqual(system.verbs[0]?.settle?.({ instance: "b" }, undefined as never), { instance: "b", percent: "5" });
  assert.partialDeepStrictEqual(system.verbs[0]?.params.percent, { min: 0, max: 100 });
  assert.match(said(await plan({ percent: "05" })), /whole number from 0 to 100/);
  assert.match(said(await plan({ zone: "EU" })), /not one of the choices/);
});

test("a mistake in any function is a refusal that names the plugin and the function", async () => {
  const cyclic: Record<string, unknown> = {};
  cyclic.self = cyclic;
  const mistakes = [
    () => assert.fail("broken"),
    () => Promise.reject(Object.create(null)),
    () => Object.defineProperty({}, "title", { enumerable: true, get: () => assert.fail("broken") }),
    ...[7, [], cyclic, new Date(0), { title: 1n }, { kind: "refusal" }].map((value) => () => value),
    () => ({ ...refuse("Sign in."), code: "not-linked" }),
  ];
  for (const wrong of mistakes) {
    const effect = await hosted({ check: wrong, apply: wrong, verify: wrong }).effect();
    const sent = await effect.send(5_000, 0);
    const verified = await effect.follow?.(new AbortController().signal, () => undefined, after);
    const messages = {
      "list.run": said(await hosted({}, { run: wrong }).read()),
      "enable.plan": said(await hosted({ plan: wrong }).plan()),
      "enable.normalize": said(await hosted({ normalize: wrong }).plan()),
      "a validate of enable": said(
        await hosted({ params: { flag: { ...enable.params?.flag, validate: wrong } } }).plan(),
      ),
      "enable.check": said(await effect.readState()),
      "enable.apply": sent.kind === "unknown" ? sent.says : "",
      "enable.verify": verified?.kind === "aborted" ? verified.message : "",
    };
    for (const [where, text] of Object.entries(messages))
      assert.ok(text.startsWith(`The plugin flags failed in ${where}: `), `${where}: ${text}`);
  }
  assert.match(said(await planWith({ input: { text: "x".repeat(5_000_001) } })), /at most 5 MB/);
});

test("a function that never answers is given up, and can write no more", async (t) => {
  const clients: HttpClient[] = [];
  const never = ({ http }: ApplyContext) => new Promise(() => clients.push(http));
  const effect = await hosted({ check: never, apply: never }).effect();
  t.mock.method(AbortSignal, "timeout", () => {
    const deadline = new AbortController();
    setImmediate(() => deadline.abort());
    return deadline.signal;
  });
  assert.match(JSON.stringify(await effect.send(5_000, 0)), /"unknown".*did not answer within 5 s/);
  assert.match(said(await effect.readState()), /within 9 s/);
  assert.match(said(await hosted({ plan: never }).plan()), /within 25 s/);
  const system = pluginSystem({ ...flags, health: never });
  assert.match(said(await system.examine({ api: {} })), /failed in health/);
  await assert.rejects(async () => clients[0]?.put("/flags/cart"), /after its function had ended/);
});

test("Guarantee (plugins): What a plugin returns or throws is redacted", async () => {
  const text = "see postgres://app:hunter22secret@db/shop";
  const blocks = [
    { kind: "log", text },
    { kind: "table", columns: ["A"], rows: [[text]] },
  ];
  const results = [
    await hosted({}, { run: () => ({ title: text, blocks }) }).read(),
    await planWith({ title: text, facts: [text], notes: [text], undo: { impossible: text } }),
    await send(() => text),
    await send(() => refuse(text, text)),
    await send(() => assert.fail(text)),
  ];
  for (const result of results) assert.match(JSON.stringify(result), /^(?!.*hunter22).*redacted/);
});

test("an answer can hold no button or mention", async () => {
  for (const block of [{ kind: "buttons" }, { kind: "text", text: [{ kind: "person", userId: "U1" }] }])
    assert.match(said(await hosted({}, { run: () => ({ title: "x", blocks: [block] }) }).read()), /blocks\[0\]/);
});

test("Guarantee (plugins): The client that a plugin gets writes only while it applies an approved change", async () => {
  const write = ({ http }: ApplyContext) => http.put("/flags/cart");
  const override = ({ http }: ApplyContext) => http.get("/flags", { headers: { "X-HTTP-Method-Override": "PUT" } });
  assert.match(said(await hosted({}, { run: write }).read()), /not a function/);
  assert.match(said(await hosted({}, { run: override }).read()), /sets no host, method/);
  assert.match(said(await hosted({ plan: write }).plan()), /not a function/);
  assert.match(said(await (await hosted({ check: write }).effect()).readState()), /not a function/);
  const halted = async () => refuseAsBot("halted", "The bot is halted.", "Wait.");
  assert.equal((await (await hosted().effect()).send(5_000, 0, halted)).kind, "refused");
  assert.equal(flag.writes, 0);
});

test("a name can't lead to another path", async () => {
  const calls = server.calls.length;
  for (const path of ["/flags/..", "/flags/%2E/x", "/flags/.\t./x", "/flags/a?b", "/flags/a#b", "/a\\b", ""])
    assert.match(said(await hosted({}, { run: ({ http }: ApplyContext) => http.get(path) }).read()), /a path must be/);
  assert.equal(server.calls.length, calls);
});

test("apply gets what was planned, whatever the plugin did to its objects since", async () => {
  const input = { to: { enabled: true } };
  const effect = await hosted({
    plan: () => ({ title: "Enable", target: "cart", input }),
    check: (context: ApplyContext<typeof input>) => Object.assign(context.input.to, { enabled: 0 }) && "pending",
  }).effect();
  input.to.enabled = false;
  assert.equal(await effect.readState(), "undone");
  assert.deepEqual(await effect.send(5_000, 0), { kind: "done" });
  assert.deepEqual(server.calls.at(-1)?.body, { to: { enabled: true } });
});

test("Guarantee (plugins): A plugin's write with a lost answer is not repeated, even by the plugin's own retry", async () => {
  server.failNext("PUT", "cut-after");
  const sent = await send(async ({ http }) => {
    for (const _try of [1, 2]) await http.put("/flags/cart").catch(() => null);
  });
  assert.equal(sent.kind, "unknown");
  assert.equal(flag.writes, 1);
});

test("a change counts as refused only if nothing was written", async () => {
  assert.equal((await send(({ http }) => http.put("/locked"))).kind, "refused");
  assert.equal((await send(({ http }) => http.put("/flags/cart").then(() => http.put("/locked")))).kind, "unknown");
  assert.equal((await send(({ http }) => http.put("/flags/cart").then(() => refuse("No.")))).kind, "unknown");
  const forgotten = await send(({ http }) => void http.put("/flags/cart").catch(() => null));
  assert.match(JSON.stringify(forgotten), /"unknown".*an await may be missing/);
});

test("a forgotten await is not blamed on the server", async () => {
  const reads: Promise<string>[] = [];
  await send(({ http }) => void reads.push(http.get("/flags").then(String, String)));
  assert.match(String(await reads[0]), /an await may be missing/);
});

test("a write that is answered with a redirect may have been made", async () => {
  server.failNext("PUT", { status: 303, headers: { location: "/flags/cart" } });
  assert.match(JSON.stringify(await send(({ http }) => http.put("/flags/cart"))), /"unknown".*redirect/);
});

test("an error repeats no value that the card hides", async () => {
  const apply = ({ http }: ApplyContext) => http.put("/keys/plumtree42");
  for (const values of [{ payload: { key: "plumtree42" } }, { input: { password: "plumtree42" } }])
    for (const status of [400, 404]) {
      const effect = await hosted({ plan: () => ({ title: "Set", target: "cart", ...values }), apply }).effect();
      server.failNext("PUT", { status, body: { error: "plumtree42 is too short" } });
      assert.match(JSON.stringify(await effect.send(5_000, 0)), /^(?!.*plumtree).*"refused"/);
    }
  assert.match(JSON.stringify(await send(({ http }) => http.put("/locked"))), /it is locked/);
});

test("rules see the defaults of a command that a plan also requires", async () => {
  const { plan } = hosted({
    params: { zone: { type: "string", summary: "x", default: "eu" } },
    plan: () => ({ title: "Enable", target: "cart", alsoRequires: [{ verb: "enable", args: {} }] }),
  });
  assert.partialDeepStrictEqual(await plan({ zone: "us" }), { alsoDecidedAs: [{ args: { zone: "eu" } }] });
});

test("a command in a plan takes numbers, and booleans for its switches", async () => {
  const params = { percent: { type: "integer", summary: "x" }, force: { type: "boolean", summary: "x" } };
  const undoWith = (args: object) => {
    const undo = { title: "Undo", verb: "enable", args };
    return hosted({ params, plan: () => ({ title: "Enable", target: "cart", undo }) }).plan({});
  };
  const cases = [
    [
      { percent: 0, force: true },
      { percent: "0", force: "" },
    ],
    [{ percent: "5", force: false }, { percent: "5" }],
  ] as const;
  for (const [given, args] of cases)
    assert.deepEqual((await undoWith(given)).undo, {
      kind: "command",
      invocation: { verb: "flags/enable", args },
      says: "Undo",
    });
  assert.match(said(await undoWith({ force: 0 })), /args\.force must be one of true, false/);
  assert.match(said(await undoWith({ percent: true })), /args\.percent must be a string or a number/);
});
