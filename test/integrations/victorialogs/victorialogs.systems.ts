// Checks the fake VictoriaLogs' behaviour against a real one built from the pinned module.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import fc from "fast-check";
import type { LogSearchQuery } from "../../../src/core/ports/log-search.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { JsonApi } from "../../../src/integrations/https/json.ts";
import { filterOf } from "../../../src/integrations/victorialogs/query.ts";
import { system } from "../../../src/integrations/victorialogs/system.ts";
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
  const texts = fc.sample(fc.oneof(fc.string(), fc.string({ unit: "grapheme" })), { numRuns: 300, seed: 3 });
  // Without a letter or a digit there is no word to look for.
  const said = [...new Set(texts.map((text) => text.trim()))].filter((text) => /[a-z0-9]/i.test(text));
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

test("where no field has the level, it is looked for in the text", async () => {
  const fields = { namespace: "kubernetes.pod_namespace", pod: "kubernetes.pod_name", level: null, cluster: null };
  const query = filterOf({ ...inTests({ level: "error" }), text: "required" }, fields);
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
