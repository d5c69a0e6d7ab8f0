// The contract tests of a Trino coordinator, for the fake and the real one. Both run few queries at once and queue the rest.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { isRefusal, type Refusal } from "../../src/core/refusal.ts";
import type { Coordinator } from "../../src/integrations/query-engine/coordinator.ts";
import { until } from "../cluster/until.ts";

export interface Engine {
  /** With the credential of `countersign`, and this setting `user`. */
  open(user: string): Coordinator;
  /** As `analyst`. Returns the query's id. */
  submit(sql: string): Promise<string>;
}

const endless = "SELECT * FROM TABLE(sequence(start => 1, stop => 20000000))";

function given<T>(value: T | Refusal): T {
  assert.ok(!isRefusal(value), isRefusal(value) ? value.message : "");
  return value;
}

export function queryEngineContract(name: string, start: (t: TestContext) => Promise<Engine>): void {
  const rule = (text: string, check: (engine: Engine, coordinator: Coordinator) => Promise<void>) =>
    test(`${name}: ${text}`, async (t) => {
      const engine = await start(t);
      await check(engine, engine.open("countersign"));
    });
  const ends = (coordinator: Coordinator, id: string) =>
    until({ what: `query ${id} ends`, withinMs: 60_000 }, async () => {
      const { kind } = given(await coordinator.queryState(id));
      return kind === "active" ? undefined : kind;
    });
  const queued = (coordinator: Coordinator, id: string) =>
    until({ what: `query ${id} is queued`, withinMs: 60_000 }, async () =>
      given(await coordinator.active()).find((one) => one.id === id && one.isQueued && one.group !== ""),
    );
  /** Fills the engine, so that what comes next is queued. */
  const fill = async ({ submit }: Engine) => {
    for (let count = 0; count < 2; count += 1) await submit(endless);
  };

  rule(
    "a queued query is listed without its values, counts as load, and can be killed once",
    async (engine, coordinator) => {
      await fill(engine);
      const id = await engine.submit("SELECT 'kim@example.com'");
      const query = await queued(coordinator, id);
      assert.deepEqual([query.user, query.shape()], ["analyst", "SELECT ?"]);
      const load = given(await coordinator.load());
      assert.ok(load.running >= 2 && load.queued >= 1, JSON.stringify(load));
      assert.equal((await coordinator.kill(id, "Ana killed it", 30_000)).kind, "done");
      assert.equal(await ends(coordinator, id), "killed");
      assert.match(JSON.stringify(await coordinator.kill(id, "again", 30_000)), /already ended/);
      assert.deepEqual(await coordinator.queryState("20200101_000000_00000_aaaaa"), { kind: "unknown" });
    },
  );

  rule("a user that is not the credential's is named as the wrong setting", async (engine) => {
    const refusal = await engine.open("svc").active();
    assert.ok(isRefusal(refusal));
    assert.match(
      `${refusal.message} ${refusal.hint}`,
      /^.* says no: its credential may not act as the user svc\. Set `user`/,
    );
  });

  rule("queries with megabytes of SQL are listed and killed", async (engine, coordinator) => {
    await fill(engine);
    const ids = await Promise.all(
      Array.from({ length: 8 }, () => engine.submit(`SELECT 1 /* ${"x".repeat(900_000)} */`)),
    );
    for (const id of ids) await queued(coordinator, id);
    const [first = ""] = ids;
    assert.equal((await coordinator.kill(first, "Ana killed it", 30_000)).kind, "done");
    assert.equal(await ends(coordinator, first), "killed");
  });
}
