// Checks the fake VictoriaLogs' behaviour against a real one built from the pinned module.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import * as fc from "fast-check";
import type { LogSearchQuery } from "../../../src/core/ports/log-search.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { JsonApi } from "../../../src/integrations/https/json.ts";
import { buildFilter, system } from "../../../src/integrations/victorialogs/system.ts";
import { given, logSearchContract } from "../../contracts/log-search.ts";
import { sampleRows, startVictoriaLogs } from "./server.ts";

const server = await startVictoriaLogs({ after });
const untilMs = Date.now();
await server.add(sampleRows(untilMs));

const open = (fields = {}) =>
  system.open(new JsonApi({ system: "VictoriaLogs", base: server.url, headers: {}, privateAddresses: true }), {
    fields,
  });

logSearchContract("the real VictoriaLogs", async () => ({ logs: open(), untilMs }));

const inTests = (more: Partial<LogSearchQuery>): LogSearchQuery => ({
  text: "",
  level: null,
  namespace: "tests",
  cluster: null,
  pods: null,
  fromMs: untilMs - 3_600_000,
  untilMs,
  ...more,
});

test("whatever a line says, it is found by its own text", async () => {
  const texts = await fc.sample(fc.oneof(fc.string(), fc.string({ unit: "grapheme" })), { numRuns: 300, seed: 3 });
  const said = [...new Set(texts.map((text) => text.trim()))].filter((text) => text !== "");
  const _time = new Date(untilMs - 60_000).toISOString();
  await server.add(
    said.map((_msg, index) => ({
      _time,
      _msg,
      "kubernetes.pod_namespace": "tests",
      "kubernetes.pod_name": `pod-${index}`,
    })),
  );
  for (const [index, text] of said.entries()) {
    const found = given(await open().lines(inTests({ text, pods: `pod-${index}` }), 5));
    assert.deepEqual(
      found.map((line) => line.text),
      [text],
    );
  }
});

test("what a command printed in a Job or an ephemeral container is in no line and no pattern", async () => {
  const row = (_msg: string, pod: string, container: string) => ({
    _time: new Date(untilMs - 60_000).toISOString(),
    _msg,
    "kubernetes.pod_namespace": "commands",
    "kubernetes.pod_name": pod,
    "kubernetes.container_name": container,
  });
  await server.add([
    row("of the app", "api-0", "app"),
    row("of a Job", "api-exec-r-4k7m2qx-x7k2p", "app"),
    row("of an ephemeral container", "api-0", "countersign-r-4k7m2qx"),
  ]);
  const query = inTests({ namespace: "commands" });
  for (const result of [await open().lines(query, 5), await open().patterns(query, 5)])
    assert.deepEqual(
      given(result).map(({ text }) => text),
      ["of the app"],
    );
});

test("where no field has the level, it is looked for in the text", async () => {
  const fields = {
    namespace: "kubernetes.pod_namespace",
    pod: "kubernetes.pod_name",
    levels: [],
    cluster: null,
    earlier: null,
  };
  const query = buildFilter({ ...inTests({ level: "error" }), text: "required" }, fields);
  const start = new Date(untilMs - 3_600_000).toISOString();
  const answer = await fetch(`${server.url}/select/logsql/query?${new URLSearchParams({ query, start })}`);
  assert.equal((await answer.text()).trimEnd().split("\n").length, 44);
});

test("a field that the configuration names must be there, and the server's own words are said", async () => {
  const lost = await system.examine(open({ namespace: "kube_ns" }));
  assert.match(lost?.message ?? "", /has no field “kube_ns” in its logs/);
  const api = new JsonApi({ system: "VictoriaLogs", base: server.url, headers: {}, privateAddresses: true });
  const wrong = await api.read("/select/logsql/query", { query: { query: '_msg:i("a' } });
  assert.match(isRefusal(wrong) ? wrong.message : "", /answered 400 \(cannot parse `query` arg/);
});

test("the lines of a second shipper are found too, each once, and keys that are not searched are named", async () => {
  const _time = new Date(untilMs - 60_000).toISOString();
  const pod = { _time, "kubernetes.pod_name": "api-0" };
  await server.add([
    { ...pod, _msg: "by Vector", "kubernetes.pod_namespace": "two" },
    { ...pod, _msg: "by Fluent Bit", "kubernetes.namespace_name": "two", order: "A17" },
    { ...pod, _msg: "by both", "kubernetes.namespace_name": "two", "kubernetes.pod_namespace": "two" },
    { ...pod, _msg: "by an operator", "kubernetes.namespace_name": "operators", namespace: "two" },
  ]);
  const answer = await open().lines(inTests({ text: "by", namespace: "two" }), 9);
  assert.deepEqual(
    given(answer)
      .map(({ text }) => text)
      .sort(),
    ["by Fluent Bit", "by Vector", "by both"],
  );
  assert.match(JSON.stringify(answer), /not in the other keys of a JSON line/);
});
