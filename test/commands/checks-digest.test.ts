// Tests how check results are classed as new, known or fine between runs, and what counts as drift.
import assert from "node:assert/strict";
import { test } from "node:test";
import { buildDigest, maxRememberedFindings } from "../../src/commands/checks/findings/digest.ts";
import { render } from "../../src/commands/checks/findings/render.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import type { Verdict } from "../../src/core/verbs/check.ts";
import { driftedFields, toComparable } from "../../src/kubernetes/drifted.ts";

const fix = { label: "Look", command: "status" };
const wrong = (key: string, how = "", isFailing = false): Verdict => ({
  key,
  problem: { message: key, how, isFailing, fix },
});
const fine = (key: string): Verdict => ({ key, problem: null });
const unread = { unchecked: "No answer." };

/** "NEW KNOWN FINE" of runs that are a month apart. */
function counts(...runs: readonly Verdict[][]): string {
  let before = {};
  return runs
    .map((verdicts, month) => {
      const digest = buildDigest([{ name: "one", verdicts }], before, month * 31 * 86_400_000);
      before = digest.remembered;
      return `${digest.new.length} ${digest.known.length} ${digest.fine}`;
    })
    .join(", ");
}

test("a finding is new once, and again when it returns or changes its kind", () => {
  assert.equal(
    counts([fine("a"), wrong("a")], [wrong("a")], [], [wrong("a")], [wrong("a", "worse")]),
    "1 0 0, 0 1 0, 0 0 0, 1 0 0, 1 0 0",
  );
  assert.equal(counts([wrong("a")], [fine("a"), unread], [wrong("a")]), "1 0 0, 0 0 1, 1 0 0");
});

test("Guarantee (incidents): A check never counts an unreadable source as healthy, and keeps that source's earlier findings", () => {
  assert.equal(counts([wrong("a"), fine("b")], [unread], [wrong("a")]), "1 0 1, 0 0 0, 0 1 0");
});

test("the memory is bounded in time and size, and a noisy check does not push out a quiet one", () => {
  assert.match(counts([wrong("a")], [unread], [unread], [unread], [unread], [wrong("a")]), /1 0 0$/);
  const noisy = { name: "noisy", verdicts: Array.from({ length: maxRememberedFindings }, (_, n) => wrong(`${n}`)) };
  const { remembered, forgotten } = buildDigest([noisy, { name: "quiet", verdicts: [wrong("a")] }], {}, 1);
  assert.deepEqual([remembered.noisy?.length, remembered.quiet?.length, forgotten], [maxRememberedFindings - 1, 1, 1]);
});

test("what fails comes first, and further findings are a button away", () => {
  const verdicts = [...Array.from({ length: 10 }, (_, n) => wrong(`risk-${n}`)), wrong("broken", "", true)];
  const digest = buildDigest([{ name: "one", verdicts }], {}, 1);
  const shown = (page: number) =>
    JSON.stringify(render(digest, { set: "daily", place: "", id: "x", show: "new", page }));
  assert.match(shown(1), /broken.*risk-8.*1 more new.*checks daily --digest x --show new --page 2/);
  assert.deepEqual(shown(2).match(/risk-\d|more new/g), ["risk-9"]);
});

test("allocated addresses and hidden values of an approved result are no drift", () => {
  const result = toComparable({ spec: { clusterIP: "a", args: ["-p *** (4f1c09ab27de)"], type: "a" } });
  assert.deepEqual(driftedFields(result, { spec: { clusterIP: "b", args: ["-p b"], type: "b" } }), ["spec.type"]);
});

const drifts: readonly [what: string, declared: JsonObject, live: JsonObject, fields: string[]][] = [
  ["defaults", { clusterIP: "", paused: false, env: [], x: null }, { clusterIP: "10.0.0.1", type: "ClusterIP" }, []],
  ["quantities", { resources: { cpu: 0.7, memory: "1024Mi" } }, { resources: { cpu: "700m", memory: "1Gi" } }, []],
  [
    "a sidecar",
    { c: [{ name: "a", image: "1" }] },
    { c: [{ name: "b" }, { name: "a", image: "2" }] },
    ["spec.c[a].image"],
  ],
  ["a lost item", { env: [{ name: "HIDDEN" }] }, { env: [] }, ["spec.env"]],
  ["a further argument", { args: ["a"] }, { args: ["a", "b"] }, ["spec.args"]],
  ["zero and empty values", { replicas: 0, value: "" }, { replicas: 1, value: "x" }, ["spec.replicas", "spec.value"]],
];
for (const [what, declared, live, fields] of drifts)
  test(`drift with ${what}`, () => assert.deepEqual(driftedFields({ spec: declared }, { spec: live }), fields));
