// The contract tests of a log search over the indexes of several shippers, on a fake or a real Elasticsearch.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Index } from "../../demo/fakes/elasticsearch/fake-index.ts";
import { type PodLine, shippers } from "../../demo/fakes/elasticsearch/fake-shippers.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import type { LogSearch, LogSearchQuery } from "../../src/core/ports/log-search.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { given } from "./log-search.ts";
import type { OpenIndexes } from "./mixed-mappings.ts";

const untilMs = Date.UTC(2026, 0, 5);
const time = new Date(untilMs - 60_000).toISOString();

const line = (text: string, more: Partial<PodLine> = {}): PodLine => ({
  atMs: untilMs - 60_000,
  namespace: "billing",
  pod: "api-0",
  cluster: "eu",
  text,
  ...more,
});
const index = (name: string, ...documents: readonly JsonObject[]): Index => ({ name, mapping: "dynamic", documents });

/** The lines that are found, or the refusal, and all that is said beside them. The count must be theirs. */
async function search(logs: LogSearch, more: Partial<LogSearchQuery> = {}) {
  const place = { namespace: "billing", cluster: null, pods: null, fromMs: untilMs - 300_000, untilMs };
  const sought = { text: "", level: null, ...place, ...more };
  const [lines, counts] = [await logs.lines(sought, 50), await logs.perMinute(sought)];
  if (isRefusal(lines)) return { texts: [], says: `${lines.message} ${lines.hint}` };
  assert.ok(!isRefusal(counts));
  assert.equal(
    counts.found.reduce((sum, one) => sum + one, 0),
    lines.found.length,
  );
  return { texts: lines.found.map(({ text }) => text).sort(), says: lines.warnings.join(" ") };
}

export function logLayoutsContract(name: string, open: OpenIndexes): void {
  const each = Object.entries(shippers).map(([shipper, write]) => ({
    name: shipper.toLowerCase(),
    documents: [
      line(`by ${shipper}`),
      line("by hr", { namespace: "billing-hr" }),
      line("by us", { cluster: "us" }),
    ].map(write),
  }));
  const all = Object.keys(shippers)
    .map((shipper) => `by ${shipper}`)
    .sort();
  const arrangements: Readonly<Record<string, readonly Index[]>> = {
    "an index of its own": each.map((one) => ({ ...one, mapping: "dynamic", isDataStream: one.name === "filebeat" })),
    // Filebeat's `log` is an object, and Fluent Bit's a text.
    "a shared index": [...Map.groupBy(each, (one) => (one.name === "filebeat" ? "beats" : "all"))].map(([name, some]) =>
      index(name, ...some.flatMap(({ documents }) => documents)),
    ),
  };
  for (const [where, indexes] of Object.entries(arrangements))
    test(`${name}: the lines of every shipper are found, each once, where each writes to ${where}`, async (t) => {
      const logs = await open(t, indexes);
      const cluster = { label: "cluster", values: ["eu"] };
      for (const more of [{}, { text: "BY" }, { pods: "api-[0-9]+" }])
        assert.deepEqual(await search(logs, { cluster, ...more }), { texts: all, says: "" });
      assert.equal((await search(logs, { namespace: null })).texts.length, 15);
      // What a shipper adds is no part of a line.
      for (const text of ["worker-1", "stdout", "api-0", "log", "2026"])
        assert.deepEqual((await search(logs, { text })).texts, [], text);
    });

  test(`Guarantee (input): A log line belongs to the namespace that its shipper names, whatever keys its program wrote: ${name}`, async (t) => {
    const ofOperator = (keys: JsonObject) =>
      shippers.fluentBit(line(JSON.stringify({ msg: "reconciled", ...keys }), { namespace: "operators" }));
    const logs = await open(t, [
      index(
        "fluent",
        ofOperator({ namespace: "billing", pod: "api-0" }),
        ofOperator({ "k8s.namespace.name": "billing", "k8s.pod.name": "api-0" }),
        ofOperator({ resource: { "k8s.namespace.name": "billing" } }),
        ofOperator({ "kubernetes.pod_namespace": "billing" }),
        { "@timestamp": time, msg: "of a node", namespace: "billing", pod: "api-0" },
      ),
      index("plain", { "@timestamp": time, message: "its own", namespace: "billing", pod: "api-0" }),
    ]);
    assert.deepEqual((await search(logs, { text: "o" })).texts, ["its own"]);
  });

  test(`${name}: what a command printed in a Job or an ephemeral container is in no result, of any shipper`, async (t) => {
    const lines = [
      line("of the app", { atMs: untilMs - 90_000 }),
      line("of a Job", { pod: "api-exec-r-4k7m2qx-x7k2p" }),
      line("of an ephemeral container", { container: "countersign-r-4k7m2qx" }),
    ];
    const written = Object.entries(shippers).map(([shipper, write]) =>
      index(shipper.toLowerCase(), ...lines.map(write)),
    );
    const logs = await open(t, written);
    for (const text of ["", "of"]) {
      const place = { namespace: "billing", cluster: null, pods: null, fromMs: untilMs - 300_000, untilMs };
      // The hidden lines are the newest, and must not take the place of the others.
      const found = given(await logs.lines({ ...place, text, level: null }, written.length)).map((one) => one.text);
      assert.deepEqual(found, Array(written.length).fill("of the app"));
    }
  });

  test(`${name}: a JSON line that the shipper took apart is searched in all its keys, and shown as JSON`, async (t) => {
    const texts = ['{"level":50,"msg":"refused","err":{"code":"ECONNRESET"}}', '{"message":"paid","order":"A-17"}'];
    const logs = await open(t, [index("fluent", ...texts.map((text) => shippers.fluentBit(line(text))))]);
    assert.deepEqual((await search(logs)).texts, ["paid", texts[0]]);
    for (const more of [{ text: "connreset" }, { text: '"msg": "ref' }, { level: "error" } as const])
      assert.deepEqual((await search(logs, more)).texts, [texts[0]]);
    assert.deepEqual((await search(logs, { text: "a-17" })).texts, [texts[1]]);
  });

  test(`${name}: an index that can't be searched is named with the setting that mends it`, async (t) => {
    const own = { seen: time, message: "of our own shipper", kube_ns: "billing", kube_pod: "api-0" };
    const [fluent, custom] = [index("fluent", shippers.fluentBit(line("usual"))), index("custom", own)];
    const both = await search(await open(t, [fluent, custom, index("empty")]));
    assert.deepEqual(both.texts, ["usual"]);
    assert.match(both.says, /^1 index was not searched: .* no field that says a line's namespace.*fields\.namespace/);
    const fields = { namespace: "kube_ns", pod: "kube_pod" };
    assert.match((await search(await open(t, [custom], { fields }))).says, /no date field.*as timeField/);
    const named = await open(t, [custom], { fields, timeField: "seen" });
    assert.deepEqual(await search(named), { texts: ["of our own shipper"], says: "" });
    assert.match((await search(await open(t, []))).says, /has no index that fits .*as index\./);
  });
}
