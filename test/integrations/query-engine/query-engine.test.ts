// Tests the query engine integration: two dialects, redacted SQL, and kills confirmed by the engine.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import * as fc from "fast-check";
import { fakeQueryEngine } from "../../../demo/fakes/query-engine/fake.ts";
import type { FakeSystemAnswer, FakeSystemCall } from "../../../demo/fakes/system/fake.ts";
import { check } from "../../../src/core/config/settings.ts";
import type { EffectChange } from "../../../src/core/records/plan.ts";
import { effects } from "../../../src/integrations/query-engine/effects.ts";
import { parseQuery, stripValues } from "../../../src/integrations/query-engine/query.ts";
import { settings } from "../../../src/integrations/query-engine/settings.ts";
import { system } from "../../../src/integrations/query-engine/system.ts";
import { queryEngineContract } from "../../contracts/query-engine.ts";
import { refused } from "../../contracts/systems.ts";
import { portOf, serveFake } from "../../support/serve-fake.ts";

type Engine = ReturnType<typeof fakeQueryEngine>;
type Instead = (call: FakeSystemCall, engine: Engine) => FakeSystemAnswer | undefined;

async function opened(t: TestContext, product: "trino" | "presto", instead: Instead = () => undefined) {
  const engine = fakeQueryEngine(product);
  const api = await serveFake(t, { answer: (call) => instead(call, engine) ?? engine.answer(call) });
  return { api, coordinator: portOf(t, system, api, { settings: engine.settings }) };
}

queryEngineContract("the fake Trino", async (t) => {
  const engine = fakeQueryEngine();
  const api = await serveFake(t, engine);
  return {
    open: (user) => portOf(t, system, api, { settings: { ...engine.settings, user } }),
    submit: async (sql) => {
      const id = `20260105_020000_${engine.queries.length}_k7m2q`;
      engine.queries.push({ id, user: "analyst", sql, createdAt: Date.now(), startedAt: null, end: null });
      return id;
    },
  };
});

test("a query is found although its list is above the limit, and the list's refusal says so", async (t) => {
  const huge = { status: 200, text: " ".repeat(32_000_001) };
  const { coordinator } = await opened(t, "trino", ({ path }) => (path === "/v1/query" ? huge : undefined));
  assert.match(JSON.stringify(await coordinator.active()), /larger than 32000000 bytes.*kill query ID` still works/);
  assert.partialDeepStrictEqual(await coordinator.queryState(id), { kind: "active" });
});

for (const [product, header, activeWorkers] of [
  ["trino", "x-trino-user", null],
  ["presto", "x-presto-user", 2],
] as const)
  test(`${product}: its load is read with its own header and endpoints`, async (t) => {
    const { api, coordinator } = await opened(t, product);
    const load = { running: 4, queued: 8, memoryBytes: 1.5 * 2 ** 30, activeWorkers };
    assert.partialDeepStrictEqual(await coordinator.load(), load);
    assert.ok(api.calls.every(({ headers }) => headers[header] === "countersign"));
  });

test("a query that starts while the lists are read is counted once, as running", async (t) => {
  const { coordinator } = await opened(t, "trino", (call, engine) =>
    call.query.get("state") === "QUEUED"
      ? undefined
      : engine.answer({ ...call, trouble: { fromMs: 0, untilMs: 0, queryWorkers: 6 } }),
  );
  assert.partialDeepStrictEqual(await coordinator.load(), { running: 12, queued: 0 });
});

test("a list that can't be read, or another server, never looks like an empty queue", async (t) => {
  const { api, coordinator } = await opened(t, "trino");
  for (const body of [{}, [{ queryId: "a", state: "QUEUED" }], ["x"]]) {
    api.failNext("GET", { status: 200, body });
    assert.match(refused(await coordinator.load()), /not understood/);
  }
  api.failNext("GET", { status: 404 });
  assert.match(refused(await coordinator.load()), /not that of a Trino coordinator/);
});

test("durations and sizes are read in the units that Trino writes", () => {
  const queryStats = {
    queuedTime: "500.00us",
    elapsedTime: "1.50h",
    totalCpuTime: "19.00ms",
    userMemoryReservation: "2kB",
  };
  const query = parseQuery({ queryId: "a", state: "RUNNING", resourceGroupId: ["global", "etl"], queryStats }, []);
  const read = { queuedMs: 0.5, elapsedMs: 5_400_000, cpuMs: 19, memoryBytes: 2048, group: "global.etl" };
  assert.partialDeepStrictEqual(query, read);
});

const id = "20260105_013000_00001_k7m2q";
const taken = { status: 202, text: "" };
const ending =
  (how: string): Instead =>
  (call, { queries: [first] }) => {
    if (call.method !== "PUT" || first === undefined) return undefined;
    first.end = { at: Date.now(), how };
    return taken;
  };
const hiding =
  (status: number): Instead =>
  ({ method, path }) =>
    method === "PUT" ? taken : path === "/v1/query" ? { status: 200, body: [] } : { status };

/** What a kill ends in, after one look. */
async function killed(t: TestContext, product: "trino" | "presto", instead?: Instead): Promise<string> {
  const { coordinator } = await opened(t, product, instead);
  const change = { effect: "kill", input: { query: id, by: "Ana" } } as unknown as EffectChange;
  const effect = effects(coordinator).open(change, "r-abc1234-0") ?? assert.fail();
  assert.equal((await effect.send(30_000, 0)).kind, "done");
  const stop = new AbortController();
  const after = { answer: "", clock: { wait: async () => stop.abort() } };
  const outcome = await effect.follow?.(stop.signal, () => undefined, after as never);
  return `${outcome?.kind}: ${outcome?.message}`;
}

test("Guarantee (execution): A query is reported as killed only when the query engine shows that it has failed", async (t) => {
  assert.match(await killed(t, "presto"), /^reached: .* is killed/);
  assert.match(await killed(t, "trino", ending("EXCEEDED_TIME_LIMIT")), /^reached: .*failed by itself \(EXCEEDED/);
  assert.match(await killed(t, "trino", ending("FINISHED")), /^failed: .*What it wrote stays/);
  const lying: Instead = ({ method }) => (method === "PUT" ? taken : undefined);
  assert.match(await killed(t, "trino", lying), /^aborted: Trino still lists query .* as active/);
  assert.match(await killed(t, "trino", hiding(410)), /^aborted: the engine no longer knows/);
  assert.match(await killed(t, "trino", hiding(403)), /^aborted: .*has no right/);
  assert.match(await killed(t, "trino", hiding(503)), /^aborted: .*answered 503/);
});

for (const [sql, shape] of [
  ["SELECT a1 FROM t2 WHERE n = 'O''Brien' AND x > 1.5e3", "SELECT a1 FROM t2 WHERE n = ? AND x > ?"],
  ["-- it's for Kim\r\nSELECT /* 'Kim */ '--' , 'a\nb'", "SELECT ? , ?"],
  [
    'SELECT "order_id" FROM t WHERE e = "kim@example.com" OR e = `kim`',
    'SELECT "order_id" FROM t WHERE e = ? OR e = ?',
  ],
  ["CREATE CATALOG c USING pg WITH (\"it's\" = 'hunter2')", "CREATE CATALOG c USING pg WITH (? = ?)"],
  ["SELECT X'CAFE', 0xCAFE, U&'\\004B', $$ key = k $$", "SELECT X?, ?, U&?, ?"],
  ["SELECT 'never closed", "SELECT ?"],
  [`SELECT ghp_${"a1".repeat(18)}`, "SELECT [redacted: GitHub token]"],
  [`SELECT '${"secret ".repeat(150_000)}' FROM t`, "SELECT ? …"],
] as const)
  test(`the shape of a query: ${shape}`, () => assert.equal(stripValues(sql), shape));

test("Guarantee (secrets): The bot shows no string literal or comment of an SQL query", async () => {
  const noise = fc.string({ unit: fc.constantFrom("'", '"', "`", "$$", "--", "/*", "*/", "\\", " ", "\n", "a") });
  const piece = fc.oneof(
    noise.map((text) => `'${text.replaceAll("'", "''")}PRIVATE'`),
    noise.map((text) => `-- ${text.replaceAll("\n", "")}PRIVATE\n`),
    noise.map((text) => `/* ${text.replaceAll("*", "")}PRIVATE */`),
    noise.map((text) => `"${text.replaceAll('"', '""')}"`),
  );
  await fc.assert(fc.property(fc.array(piece), (pieces) => !stripValues(pieces.join(" x ")).includes("PRIVATE")));
});

test("USER:PASSWORD is sent as Basic, any other token as Bearer", () => {
  assert.equal(system.authorization?.("bot:pw"), "Basic Ym90OnB3");
  assert.equal(system.authorization?.("a.b.c"), "Bearer a.b.c");
});

test("a server names exactly one cluster for its workers", () => {
  const servers = [{}, { clusters: ["a", "b"] }, { clusters: ["a"] }, { clusters: "a" }];
  assert.deepEqual(
    servers.map((one) => settings[check]?.(one).length),
    [1, 1, 0, 0],
  );
});
