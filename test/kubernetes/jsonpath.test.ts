// Tests the limits of JSONPath, and that cutting an object down changes neither a path's values nor their redaction.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { isRefusal } from "../../src/core/refusal.ts";
import { fillTemplate } from "../../src/kubernetes/jsonpath/evaluate.ts";
import { parseTemplate } from "../../src/kubernetes/jsonpath/parse.ts";
import { project, projectionOf } from "../../src/kubernetes/jsonpath/projection.ts";
import { createRedactor } from "../../src/kubernetes/print/redact.ts";

async function fill(text: string, value): Promise<string> {
  const template = parseTemplate(text);
  const filled = isRefusal(template) ? template : await fillTemplate(template, value);
  return isRefusal(filled) ? filled.message : filled;
}

test("a path is never code, and reaches only the object's own fields", async () => {
  assert.equal(await fill("{.constructor}{.__proto__}{.a.length}", { a: [1] }), "");
  for (const text of [
    "{.a[(@.length-1)]}",
    "{.a[?(Math.abs(1))]}",
    "{.a[?(@.b=~/x/)]}",
    "{.a",
    "{end}",
    "{.a[1]}",
    "{.a[::0]}",
  ])
    assert.match(await fill(text, { a: [1] }), /does not work/, text);
});

test("a path that multiplies its values is refused", async () => {
  const [ten, hundred] = [10, 100].map((count) => `[${Array(count).fill(0)}]`);
  assert.match(await fill(`{${hundred}${hundred}[*]}`, [[Array(1_000).fill(0)]]), /two million steps/);
  assert.match(await fill(`{${ten}${ten}}`, [["x".repeat(200_000)]]), /more than 10 MB/);
  assert.match(await fill("{.a}".repeat(300), {}), /more than 1000 characters/);
});

test("a path finds the same in the redacted projection as in the whole redacted object", async () => {
  const key = fc.constantFrom("name", "value", "key", "args", "command", "credentials", "path", "a");
  const { map } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom("password", "--token", "plain-word"),
      tie("map"),
      fc.array(tie("value"), { maxLength: 2 }),
    ),
    map: fc.dictionary(key, tie("value"), { minKeys: 3, maxKeys: 6 }),
  }));
  const step = key.chain((name) =>
    fc.constantFrom(`.${name}`, `..${name}`, `['${name}','a']`, `.${name}[*]`, `.a[?(@.${name})]`, ".*"),
  );
  const texts = fc
    .tuple(step, step)
    .chain(([a, b]) => fc.constantFrom(`{${a}}`, `{${a}${b}}`, `{range ${a}}-{${b}}{end}`));
  const redactor = createRedactor();
  await fc.assert(
    fc.property(map, texts, async (object, text) => {
      const cut = project(object, projectionOf(parseTemplate(text)));
      assert.equal(await fill(text, redactor.object(cut)), await fill(text, redactor.object(object)));
    }),
    { numRuns: 400 },
  );
});
