// The warning about indexes that a search leaves out.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isRefusal } from "../../../src/core/refusal.ts";
import { detectLayouts } from "../../../src/integrations/elasticsearch/layouts.ts";

test("the warning says what the other indexes lack, and names none of them", () => {
  const fields = {
    "kubernetes.namespace_name": { keyword: {} },
    "kubernetes.pod_name": { keyword: {} },
    "@timestamp": { date: { indices: ["logs-shop"] }, unmapped: { indices: ["logs-bank"] } },
  };
  const query = { title: "OpenSearch", pattern: "logs-*", named: {}, timeField: undefined };
  const layouts = detectLayouts({ indices: ["logs-shop", "logs-bank"], fields }, query);
  assert.ok(!isRefusal(layouts));
  assert.deepEqual(layouts.warnings, [
    "1 index was not searched: OpenSearch has no date field that says a line's time there. " +
      "The admin of the bot names the right one in the configuration, as timeField, or narrows index.",
  ]);
});
