// What a refusal keeps as it is wrapped and passed on.
import assert from "node:assert/strict";
import { test } from "node:test";
import { examplePart, formatHint, retypePart, usagePart } from "../../src/core/hint.ts";
import {
  detailOf,
  hasDetail,
  hintOf,
  refuse,
  refuseForbidden,
  refuseValue,
  withCorrection,
  withDetail,
  withHint,
  withoutDetail,
  withWrongValue,
} from "../../src/core/refusal.ts";
import { readRefusal } from "../../src/integrations/system/plugin/results.ts";

test("a detail replaces only the one of its kind", () => {
  const ofFirst = withDetail({ kind: "document", name: "Document 1" }, refuseForbidden("Forbidden.", ""));
  const ofSecond = withDetail({ kind: "document", name: "Document 2" }, ofFirst);
  assert.deepEqual(ofSecond.details, [{ kind: "missing-right" }, { kind: "document", name: "Document 2" }]);
  assert.deepEqual(withoutDetail("document", ofSecond).details, [{ kind: "missing-right" }]);
  assert.equal(detailOf(ofFirst, "document")?.name, "Document 1");
  assert.equal(hasDetail(ofFirst, "form"), false);
});

test("naming the wrong value again keeps the guesses", () => {
  const guessed = withCorrection({ guesses: ["web"] }, refuseValue("wbe", "Unknown.", ""));
  assert.deepEqual(withWrongValue("shop/wbe", guessed).details, [
    { kind: "wrong-value", value: "shop/wbe", guesses: ["web"] },
  ]);
});

const withExample = refuse("bad-argument", "It is wrong.", ["Use a number.", examplePart("scale web 2")]);

test("a new hint leaves nothing of the old one", () => {
  assert.deepEqual(withHint("Wait.", withExample), refuse("bad-argument", "It is wrong.", "Wait."));
});

test("the parts always print as the hint, also after another refusal was spread over it", () => {
  const overwritten = { ...withExample, ...refuse("busy", "It is busy.", "Wait.") };
  assert.deepEqual(hintOf(overwritten), [{ kind: "advice", text: "Wait." }]);
  assert.equal(formatHint(hintOf(withExample)), withExample.hint);
});

test("parts and details reach another thread", () => {
  const sent = structuredClone(withDetail({ kind: "position", line: 3 }, withExample));
  assert.deepEqual(hintOf(sent).at(-1), examplePart("scale web 2"));
  assert.equal(detailOf(sent, "position")?.line, 3);
});

test("the command at the end of a plugin's hint becomes a part, and the words stay", () => {
  const command = "lamps/light hall";
  const lastParts = [
    [`Type \`/ops ${command}\``, retypePart(command)],
    [`Name a lamp. Example: \`/ops ${command}\``, examplePart(command)],
    [`Usage: \`/ops ${command}\``, usagePart(command)],
    [`Name a lamp. Example: \`/ops ${command}\`.`, { ...examplePart(command), hasFullStop: true }],
    [`Type \`/ops ${command}\`. It lasts a day.`, { kind: "advice", text: "It lasts a day." }],
    [`See \`/ops ${command}\``, { kind: "advice", text: `See \`/ops ${command}\`` }],
  ] as const;
  for (const [hint, part] of lastParts) {
    const refusal = readRefusal({ kind: "refusal", message: "No lamp is named.", hint });
    assert.ok(refusal !== null);
    assert.equal(refusal.hint, hint);
    assert.deepEqual(hintOf(refusal).at(-1), part);
  }
});
