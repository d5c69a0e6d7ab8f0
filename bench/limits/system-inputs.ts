// Inputs for the limits benchmark: Prometheus and Loki responses, operator manifests and a large policy.
import type { JsonObject } from "../../src/core/json/json.ts";
import { natsApiOf } from "../../src/operator-kit/manifest.ts";
import { messageText } from "../../test/support/chat.ts";
import { ana } from "../../test/support/test-env.ts";
import { command, expect, type Inputs, nested, times } from "./services.ts";

export const policyInputs: Inputs = { "policy.1000-rules": (around) => command(around, "policy", /rules/) };

const result = (type: string, entries: string): string =>
  `{"status":"success","data":{"resultType":"${type}","result":[${entries}]}}`;

function metrics(series: () => readonly string[], expected: RegExp): Inputs[string] {
  return (around) => {
    const text = result("vector", series().join());
    around.served.answer = () => text;
    return command(around, "metrics up", expected);
  };
}

function search(lines: number, length: number): Inputs[string] {
  return (around) => {
    const line = "GET https://shop.example/cart?id=17 took=12ms ".repeat(length / 46);
    around.served.answer = ({ searchParams }) => {
      const values = times(Math.min(lines, Number(searchParams.get("limit"))), () => [`${Date.now()}000000`, line]);
      const stream = JSON.stringify({ stream: { namespace: "shop", pod: "checkout-1" }, values });
      return searchParams.has("limit") ? result("streams", stream) : result("matrix", "");
    };
    return command(around, "search cart -n shop", /lines? found/);
  };
}

export const systemInputs: Inputs = {
  "metrics.too-deep": metrics(() => [`{"metric":{"a":${nested(50_000)}}}`], /nested deeper than 200/),
  "metrics.65000-series": metrics(
    () => times(65_000, (at) => `{"metric":{"pod":"p${at}"},"value":[1700000000,"${(at * 7_919) % 65_000}"]}`),
    /65000 series/,
  ),
  "search.500-long-lines": search(500, 7_500),
  "search.one-huge-line": search(1, 3_900_000),
};

/** One type for each list of fields. */
function operator(name: string, fields: readonly (readonly JsonObject[])[], expected: RegExp): Inputs[string] {
  return async ({ testEnv: { slack } }) => {
    const resources = fields.map((all, type) => ({
      name: `type${type}`,
      natsApi: natsApiOf(name, `type${type}`),
      specSchema: {
        jsonSchema: JSON.stringify({ properties: Object.fromEntries(all.map((one, at) => [`f${at}`, one])) }),
      },
    }));
    const manifest = { name, version: "v1alpha", type: "operator", operator: { resources } };
    const file = slack.as(ana).upload(`${name}.json`, JSON.stringify(manifest));
    const before = new Set(slack.ephemerals(ana));
    await slack.as(ana).say("#general", "@countersign operator apply", { fileIds: [file.id] });
    const answer = () => slack.ephemerals(ana)[before.size];
    expect(messageText(await slack.waitUntil(answer, "an answer", 60_000)), expected);
  };
}

const patterns = (count: number, type: number) =>
  times(count, (at) => ({ pattern: `^[a-z]{1,999}[0-9]{1,999}${type}x${at}$` }));

export const operatorInputs: Inputs = {
  "operator.too-many-patterns": operator(
    "many",
    times(2, (type) => patterns(999, type)),
    /too large in all/,
  ),
  "operator.huge-pattern": operator("huge", [[{ pattern: `(${"ab".repeat(140)}){999}` }]], /simple RE2 pattern/),
  "operator.100-patterns": operator("some", [times(100, (at) => ({ pattern: `^[a-z]{1,253}${at}$` }))], /r-\w{7}/),
  "operator.ten-types": operator(
    "ten",
    times(10, () => times(999, () => ({ type: "string", maxLength: 10 }))),
    /r-\w{7}/,
  ),
};
