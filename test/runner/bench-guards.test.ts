// Tests that CI runs each benchmark that can fail it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { parseBenchArgs } from "../../bench/asked.ts";
import { benchmarks } from "../../bench/benchmark.ts";

test("--guards chooses exactly the benchmarks with a deciding figure, and saves no results", () => {
  const deciding = benchmarks.filter(({ name }) => /decides: true/.test(readFileSync(`bench/${name}.ts`, "utf8")));
  const { chosen, keptIn } = parseBenchArgs(["--quick", "--guards"]);
  assert.deepEqual([chosen, keptIn], [deciding, null]);
});

test("a short soak and a profiled run save no results", () => {
  const keptIn = (...args: string[]) => parseBenchArgs(args).keptIn;
  assert.deepEqual([keptIn("--soak"), keptIn("--soak", "3"), keptIn("--profile", "out")], ["soak.json", null, null]);
});
