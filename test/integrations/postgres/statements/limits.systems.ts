// Tests that the parser survives the deepest text, keeps no memory, and takes time in proportion to the text.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { sqlParser } from "../../../../src/integrations/postgres/statements/index.ts";
import { refusal, statement } from "./read.ts";

test("10,000 calls leave no memory behind, also if they fail", async (t) => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc");
  // The WebAssembly heap counts as external. It starts large, so a leak there shows first in resident pages.
  const value = "x".repeat(1_500);
  const texts = [`UPDATE t SET a = '${value}' WHERE id = 1`, `SELECT '${value}' )`, `SELECT 1, '${value}`];
  const memoryAfter = async (calls: number) => {
    for (let call = 0; call < calls; call += 1) {
      const text = texts[call % texts.length] ?? "";
      await (call % 2 === 0 ? sqlParser.readStatements(text) : sqlParser.withoutValues(text));
    }
    // The test runner remembers each promise until a turn of the event loop after its collection.
    collect();
    await setImmediate();
    collect();
    const { heapUsed, external, rss, heapTotal } = process.memoryUsage();
    return { kept: heapUsed + external, resident: rss - heapTotal };
  };
  const [before, after] = [await memoryAfter(2_000), await memoryAfter(10_000)];
  t.diagnostic(JSON.stringify({ before, after }));
  assert.ok(after.kept - before.kept < 1_000_000);
  assert.ok(after.resident - before.resident < 10_000_000);
});

test("text that exhausts the parser's own stack is refused, and the next call works", async () => {
  const deepest = [`SELECT 1${"+1".repeat(49_990)}`, `SELECT ${"(".repeat(49_000)}1${")".repeat(49_000)}`];
  for (const text of [...deepest, ...deepest]) {
    assert.match((await refusal(text)).message, /nested too deeply/);
    assert.equal((await statement("DELETE FROM t")).kind, "write");
    assert.match(await sqlParser.withoutValues(text), /^SELECT /);
  }
});

test("eight times the text takes at most twenty times as long", async (t) => {
  const list = (count: number, item: (index: number) => string, by = ",") =>
    Array.from({ length: count }, (_, index) => item(index)).join(by);
  const shapes: readonly ((count: number) => string)[] = [
    (count) => `INSERT INTO t VALUES ${list(count, (index) => `(${index},'é')`)}`,
    (count) => `WITH ${list(count, (index) => `w${index} AS(TABLE t${index})`)} SELECT`,
    (count) =>
      `SELECT FROM ${list(count, (index) => `t${index}`)} FOR UPDATE OF ${list(count, (index) => `t${index}`)}`,
    (count) => `DELETE FROM t WHERE ${list(count, (index) => `a${index} <> 1`, " OR ")}`,
  ];
  const cpuMs = async (text: string) => {
    const runs: number[] = [];
    for (let run = 0; run < 3; run += 1) {
      const before = process.threadCpuUsage();
      await statement(text);
      const { user, system } = process.threadCpuUsage(before);
      runs.push((user + system) / 1_000);
    }
    return Math.min(...runs);
  };
  for (const shape of shapes) {
    const [small, large] = [await cpuMs(shape(160)), await cpuMs(shape(1_280))];
    t.diagnostic(`${shape(1)}: ${small} ms, ${large} ms`);
    assert.ok(large <= 20 * Math.max(small, 4), shape(1));
  }
});
