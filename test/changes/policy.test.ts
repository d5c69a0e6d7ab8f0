// Tests that a change of the configuration shows each entry that it touches, whole.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { parse } from "yaml";
import { changeDisplay } from "../../src/changes/display/index.ts";
import { policyParts } from "../../src/changes/display/policy.ts";
import { changeView } from "../../src/changes/view.ts";
import { isJsonObject, type Json } from "../../src/core/json/json.ts";
import { code } from "../../src/core/messages/message.ts";
import type { SettingChange } from "../../src/core/records/plan.ts";
import { redact } from "../../src/core/secrets/secrets.ts";

const change = (before: Json, after: Json): SettingChange => ({
  kind: "setting",
  setting: "policy",
  before: { source: before },
  after: { source: after },
});
const effects = { easier: [], other: [], unknown: [], harder: [] };

/** The value with one of its scalars altered in two ways, for each scalar. */
function altered(value: Json): readonly Json[] {
  if (Array.isArray(value))
    return value.flatMap((item, index) => altered(item).map((other) => value.with(index, other)));
  if (isJsonObject(value))
    return Object.entries(value).flatMap(([key, item]) => altered(item).map((other) => ({ ...value, [key]: other })));
  return typeof value === "string" ? [`${value}X`, `${value}Y`] : [7001, 7002];
}

test("Guarantee (policy): Altering any one value of the configuration alters what its approvers are shown", () => {
  const runbooks = [{ name: "load", steps: [{ create: { env: [{ name: "PASSWORD", value: "s3cr3t-Value" }] } }] }];
  const source = { ...parse(readFileSync("countersign.example.yaml", "utf8")), runbooks };
  const shown = new Set<string>();
  for (const offered of altered(source)) {
    const parts = policyParts(change(source, offered));
    const text = parts.map((part) => (part.kind === "code" ? redact(part.text) : JSON.stringify(part))).join("\n");
    assert.ok(!shown.has(text), text);
    shown.add(text);
  }
  assert.ok(shown.size > 500);
});

test("a change that an earlier version planned shows its entries, and has the same digest with effects", () => {
  const clusters = (more: object) => ({ clusters: [{ name: "eu", ...more }, { name: "us" }] });
  const stored = change(clusters({}), clusters({ podCommands: { free: true } }));
  assert.equal(
    changeDisplay(stored).diff(),
    "# Can't be computed, and may get easier\n#   The effects of cluster eu\n\n@@ Changed cluster eu @@\n  name: eu\n+ podCommands:\n+   free: true\n",
  );
  const under = { key: "k", identities: new Map() };
  assert.deepEqual(changeView({ ...stored, effects }).content(under), changeView(stored).content(under));
});

test("a card names an entry that it can't show whole, and counts the verbs that it leaves out", () => {
  const members = Array.from({ length: 80 }, (_, index) => `U${index}`);
  const verbs = [..."bcdefghij"].flatMap((verb) => [", ", code(verb)]);
  const large = {
    ...change({}, { groups: [{ name: "all", members }] }),
    effects: { ...effects, easier: [["all: ", code("a"), ...verbs, " in eu"]] },
  };
  const card = JSON.stringify(changeDisplay(large).card());
  assert.match(card, /"f"\}," and 4 more"," in eu".*In the attached diff: group all\./);
  assert.doesNotMatch(card, /U0/);
  assert.match(JSON.stringify(policyParts(large)), /and 4 more.*New group all.*U0.*U79.*the full lists.*"j"/);
});
