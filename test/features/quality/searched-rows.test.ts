// Tests that a log search never shows table rows from single lines of a validation result.
import assert from "node:assert/strict";
import { test } from "node:test";
import { searchLogs } from "../../../src/commands/cluster/logs/search-logs.ts";
import type { LogLine, LogSearchQuery } from "../../../src/core/ports/log-search.ts";
import { isRefusal, refuse } from "../../../src/core/refusal.ts";
import { createCheckedLogs } from "../../../src/integrations/system/log-search.ts";
import type { LogSystem } from "../../../src/integrations/system/log-system.ts";
import { resultOf, rows } from "./results.ts";

const linesOf = (pod: string, text: string): readonly LogLine[] =>
  text.split("\n").map((line) => ({ atMs: 1, namespace: "data", pod, text: line }));
const kept = [
  ...linesOf("orders-1", `loading ROWS\n${resultOf("gx-failed")}`),
  ...linesOf("orders-2", resultOf("gx-checkpoint-failed")),
  ...linesOf("orders-3", resultOf("gx-failed").replace(/\n */g, "")),
  ...linesOf("api-1", '{\n  "rows": 7\n}'),
];
const found = ({ text, pods }: LogSearchQuery) =>
  kept.filter((line) => line.text.toLowerCase().includes(text) && (pods ?? line.pod) === line.pod);

const system: LogSystem = {
  title: "Logs",
  layouts: async () => ({
    found: [{ namespace: "namespace", pod: "pod", levels: ["level"], cluster: null, earlier: null }],
    warnings: [],
  }),
  layoutsLastMs: 0,
  lines: async (sought, _fields, max) => ({ found: found(sought).slice(0, max), warnings: [] }),
  perMinute: async () => ({ found: [], warnings: [] }),
  patterns: async (sought) => ({
    found: found(sought).map(({ text }) => ({ text, count: 1, namespace: "data" })),
    warnings: [],
  }),
};

async function shown(server: LogSystem, text: string, pods: string | null = null): Promise<string> {
  const sought = { text, level: null, namespace: "data", cluster: null, pods, fromMs: 0, untilMs: 60_000 };
  const answer = await searchLogs(createCheckedLogs(server, {}), sought);
  assert.ok(!isRefusal(answer), JSON.stringify(answer));
  return [...answer.lines, ...answer.patterns].map((one) => one.text).join("\n");
}

test("Guarantee (data quality): A log search never shows table rows from a validation's result", async () => {
  for (const server of [system, { ...system, patterns: async () => null }])
    for (const text of ["row-", "987654", ""])
      for (const pods of [null, "orders-1", "orders-2", "orders-3"]) {
        const words = await shown(server, text, pods);
        assert.doesNotMatch(words, rows);
        assert.match(words, /A validation result is left out/);
      }
});

test("other lines stay, and so does the JSON of a pod that printed no result", async () => {
  assert.match(await shown(system, "rows"), /loading ROWS.*"rows": 7/s);
});

test("a piece of a document is left out while the server does not say what it belongs to", async () => {
  const lines: LogSystem["lines"] = async (sought, ...rest) =>
    sought.text.startsWith("expectation") ? refuse("busy", "Too many.", "Wait.") : system.lines(sought, ...rest);
  assert.doesNotMatch(await shown({ ...system, lines }, "row-"), rows);
});
