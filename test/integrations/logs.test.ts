// Runs the log search contract against the fake of every log system.

import assert from "node:assert/strict";
import { answerWith, fakeElasticsearch } from "../../src/integrations/elasticsearch/fake.ts";
import { elasticsearch } from "../../src/integrations/elasticsearch/index.ts";
import { systems } from "../../src/integrations/index.ts";
import type { FakeSystem } from "../../src/integrations/system/fake.ts";
import { logFailureContract, logSearchContract } from "../contracts/log-search.ts";
import { documentsIn, mixedMappingsContract } from "../contracts/mixed-mappings.ts";
import { openedOn } from "../contracts/systems.ts";

for (const system of systems.filter(({ logs }) => logs !== undefined)) {
  logSearchContract(system.title, async (t) => {
    const { instance } = await openedOn(t, system);
    assert.ok(instance.logs !== null);
    return { logs: instance.logs, untilMs: Date.UTC(2026, 0, 5) };
  });
  logFailureContract(system);
}

mixedMappingsContract("Elasticsearch", async (t, mappings) => {
  const answer: FakeSystem["answer"] = (call) => answerWith(() => documentsIn(mappings), call);
  const { logs } = (await openedOn(t, { ...elasticsearch, fakeSystem: async () => ({ ...fakeElasticsearch, answer }) }))
    .instance;
  assert.ok(logs !== null);
  return logs;
});
