// Tests how a form field becomes command text and then the value that an operator receives.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { verbs } from "../../../src/commands/index.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { parsePairs } from "../../../src/integrations/operators/schema/fields.ts";
import { formInput } from "../../../src/integrations/slack/receive/form-input.ts";
import { parse } from "../../../src/language/parse/parse.ts";

/** A text is the error under the field. */
function sent(typed: Readonly<Record<string, string>>) {
  const memo = {
    kind: "form",
    verb: "resource create",
    text: "resource create sample",
    channelId: "C1",
    threadTs: null,
    fields: Object.keys(typed).map((name) => [name, "text"] as const),
  } as const;
  const values = new Map(Object.entries(typed).map(([name, text]) => [name, { text, files: [] }]));
  const input = formInput({ ...memo, kind: "form", text: `${memo.text} --name x` }, values);
  if (input.kind === "errors") return Object.values(input.errors).join();
  const parsed = parse(input.text, verbs);
  assert.ok(!isRefusal(parsed), input.text);
  const pairs = parsePairs(parsed.typed.values ?? "", "");
  assert.ok(!isRefusal(pairs), input.text);
  return { pairs: Object.fromEntries(pairs), reason: parsed.reason };
}

test("Guarantee (operators): A form passes on each value exactly as typed, or says why it can't", async () => {
  const pieces = [..."a \"'<>&|,=`-—“’\t\n\u00a0\\", "  ", "&lt;", " because ", " --dry-run", " b="];
  const texts = fc.array(fc.constantFrom(...pieces), { maxLength: 8 }).map((all) => all.join(""));
  await fc.assert(
    fc.property(texts, (text) => {
      const got = sent({ "a=": text, "b=": "z" });
      if (typeof got === "string") assert.match(got, /^This value /);
      else assert.deepEqual(got.pairs, { ...(text.trim() !== "" && { a: text }), b: "z" });
    }),
    { numRuns: 2_000, seed: 1 },
  );
});

test("SQL with both kinds of quotes, comparisons and two spaces is sent", () => {
  const a = `select "Name" from t where a <> 'x  y'`;
  assert.deepEqual(sent({ "a=": a }), { pairs: { a }, reason: null });
});

test("a reason keeps its comparisons and quotes, also those of a phone", () => {
  for (const [reason, read = reason] of [
    ["p99 < 2 s and errors > 1%"],
    [`the "db" job isn't done`],
    ["the “db” job", 'the "db" job'],
  ])
    assert.deepEqual(sent({ reason: reason ?? "" }), { pairs: {}, reason: read });
});
