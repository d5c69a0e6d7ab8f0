// Opens a log search on a fake Elasticsearch with the indexes of a test.
import assert from "node:assert/strict";
import { answerWith, fakeElasticsearch } from "../../../demo/fakes/elasticsearch/fake.ts";
import type { FakeSystem } from "../../../demo/fakes/system/fake.ts";
import { elasticsearch } from "../../../src/integrations/elasticsearch/index.ts";
import type { OpenIndexes } from "../../contracts/mixed-mappings.ts";
import { openedOn } from "../../contracts/systems.ts";

export function openFakeIndexes({ allowsExpensive = true } = {}): OpenIndexes {
  return async (t, indexes, more) => {
    const answer: FakeSystem["answer"] = (call) => answerWith({ indexes, allowsExpensive }, call);
    const settings = { ...fakeElasticsearch.settings, index: "*", ...more };
    const { logs } = (await openedOn(t, { ...elasticsearch, fakeSystem: async () => ({ settings, answer }) })).instance;
    assert.ok(logs !== null);
    return logs;
  };
}
