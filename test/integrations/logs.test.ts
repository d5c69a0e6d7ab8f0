// Runs the log search contract against the fake of every log system.

import assert from "node:assert/strict";
import { test } from "node:test";
import { systems } from "../../src/integrations/index.ts";
import { logLayoutsContract } from "../contracts/log-layouts.ts";
import { given, logFailureContract, logSearchContract } from "../contracts/log-search.ts";
import { mixedMappingsContract } from "../contracts/mixed-mappings.ts";
import { openedOn, replacing } from "../contracts/systems.ts";
import { openFakeIndexes } from "./elasticsearch/open-fake.ts";

for (const system of systems.filter(({ logs }) => logs !== undefined)) {
  logSearchContract(system.title, async (t) => {
    const { instance } = await openedOn(t, system);
    assert.ok(instance.logs !== null);
    return { logs: instance.logs, untilMs: Date.UTC(2026, 0, 5) };
  });
  logFailureContract(system);
}

mixedMappingsContract("Elasticsearch", openFakeIndexes());
logLayoutsContract("Elasticsearch", openFakeIndexes());

test("Loki: the lines of a command's ephemeral container are in no result", async (t) => {
  const loki = systems.find(({ name }) => name === "loki");
  const untilMs = Date.UTC(2026, 0, 5);
  const query = {
    text: "",
    level: null,
    namespace: "shop",
    cluster: null,
    pods: null,
    fromMs: untilMs - 600_000,
    untilMs,
  };
  const counts: number[] = [];
  for (const container of ["app", "countersign-r-4k7m2qx"]) {
    const { instance } = await openedOn(t, replacing(loki, "answer", ['"pod":', `"container":"${container}","pod":`]));
    counts.push(given(await instance.logs.lines(query, 5)).length);
  }
  assert.deepEqual(counts, [5, 0]);
});
