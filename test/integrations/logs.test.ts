// Runs the log search contract against the fake of every log system.

import assert from "node:assert/strict";
import { systems } from "../../src/integrations/index.ts";
import { logLayoutsContract } from "../contracts/log-layouts.ts";
import { logFailureContract, logSearchContract } from "../contracts/log-search.ts";
import { mixedMappingsContract } from "../contracts/mixed-mappings.ts";
import { openedOn } from "../contracts/systems.ts";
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
