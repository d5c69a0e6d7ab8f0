// Tests that an edit of a YAML text sets the value, keeps its type, and leaves every other character alone.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { parse, stringify } from "yaml";
import { at, type Json, type JsonObject, mapAt } from "../../../../src/core/json/json.ts";
import { applySplices, type Splice } from "../../../../src/core/records/git.ts";
import { splicesFor } from "../../../../src/features/git/locate/edit.ts";
import { jsonMembers } from "../../../../src/features/git/locate/new-text.ts";
import { toJson } from "../../../../src/features/git/locate/nodes.ts";
import { type Edits, withEdit } from "../../../../src/features/git/locate/sources.ts";
import { buildOutline } from "../../../../src/integrations/yaml/outline.ts";
import { applyAssignments, type Path } from "../../../../src/kubernetes/locate/assignments.ts";
import { runs } from "../../../support/property-runs.ts";

function edited(text: string, dotted: string, value: Json | undefined): string | null {
  const path = dotted.split(".").map((step) => (/^\d$/.test(step) ? Number(step) : step));
  const splices = splicesFor(text, buildOutline(text, 100)?.at(-1), [{ path, value }]);
  return splices === null ? null : applySplices(text, splices);
}

const rows: readonly (readonly [string, string, Json | undefined, string | null])[] = [
  ["a:   1.9   # why\n", "a", "1.10", 'a:   "1.10"   # why\n'],
  ["a: 'x'", "a", "it's", "a: 'it''s'"],
  ["a: x", "a", "1.2.3-rc.1", "a: 1.2.3-rc.1"],
  ["a: !!str &v 1", "a", "b", "a: !!str &v b"],
  ["a: # none\nb: 1\n", "a", "x", "a: x # none\nb: 1\n"],
  ["a: # none\nb: 1\n", "a.c", "x", "a: # none\n  c: x\nb: 1\n"],
  ["a: {}\n", "a.c", "x", 'a: {"c": "x"}\n'],
  ["a: >-\n  x:1\nb: 1\n", "a", "x:2", "a: >-\n  x:2\nb: 1\n"],
  ["a: |\n  one\n  two\n", "a", "x", "a: x\n"],
  ["a: |\n  b:\n    c: 1\n\n# d\nd: 1\n", "a.b.e", 2, "a: |\n  b:\n    c: 1\n    e: 2\n\n# d\nd: 1\n"],
  ["a: |\r\n  b: 1\r\n", "a.c", 2, "a: |\r\n  b: 1\r\n  c: 2\r\n"],
  ["\uFEFFa: 1\r\n# end\r\n", "b.c", 2, "\uFEFFa: 1\r\nb:\r\n  c: 2\r\n# end\r\n"],
  ["# nothing", "a", 1, "# nothing\na: 1\n"],
  ["---\n", "a", 1, "---\na: 1\n"],
  ["a: 1\n---\na: 1\n", "a", 2, "a: 1\n---\na: 2\n"],
  ["a:\n- b: 1\n  c: 2 # x\n", "a.0.c", undefined, "a:\n- b: 1\n"],
  ["a:\n- b: 1\n", "a.1.b", 2, "a:\n- b: 1\n- b: 2\n"],
  ['{\n  "a": 1\n}\n', "b", "x", '{\n  "a": 1,\n  "b": "x"\n}\n'],
  ["\uFEFFa: 1\r\nb: 2\r\n", "a", undefined, "\uFEFFb: 2\r\n"],
  ["a: # why\n  # note\n  b: 1\nc: 1\n", "a.b", undefined, "  # note\nc: 1\n"],
  ["a:\n- b: 1\n  c: 2\n", "a.0.b", undefined, "a:\n- c: 2\n"],
  ["a: [1, # one\n  2, 3]\n", "a.1", undefined, "a: [1 # one\n  , 3]\n"],
  ["a: {b: 1,}\n", "a.b", undefined, "a: {}\n"],
  ["a:\n- 'x' # keep\n- y1\n- z # too\n", "a", ["x", "z"], "a:\n- 'x' # keep\n- z # too\n"],
  ["a: |\n  b: 1\n  # inside\nc: 1\n", "a", undefined, "c: 1\n"],
  ["a: |\n  b: 1\n  # inside\n", "c", 1, "a: |\n  b: 1\n  # inside\nc: 1\n"],
  ["'a': x # why\n", "a", "one\n\ntwo\n", "'a': | # why\n  one\n\n  two\n"],
  ["a: 1\n   # deeper\n", "b", "one\ntwo", 'a: 1\nb: "one\\ntwo"\n   # deeper\n'],
  ["a: &m {b: 1}\nc: *m\n", "c.b", 2, null],
  ["a: &m {b: 1}\nc:\n  <<: *m\n", "c.b", 2, "a: &m {b: 1}\nc:\n  <<: *m\n  b: 2\n"],
];

test("each style of YAML is edited in that style, or not at all", () => {
  for (const [text, path, value, expected] of rows) assert.equal(edited(text, path, value), expected, text);
});

const tricky = fc.constantFrom(
  ..."1.10 1e3 0123 no on Y ~ null 0x1F 1_000 12:30 2024-01-01 .inf -1 +1 1. a: #a *a =".split(" "),
);
const texts = fc.oneof(tricky, fc.stringMatching(/^[0-9a-fox._:+ -]{0,6}$/), fc.string({ unit: "grapheme" }));

test("Guarantee (git): a text stays the same text for every reader of YAML", async () => {
  await fc.assert(
    fc.property(texts, fc.constantFrom("a: x\n", "a: 'x'\n", "a:\n", "{a: 1}", "b: 1\n"), (value, before) => {
      const after = edited(before, "a", value) ?? "";
      const [asKubectl] = buildOutline(after, 100)?.map(toJson) ?? [];
      assert.deepEqual([at(asKubectl, "a"), parse(after).a, parse(after, { version: "1.1" }).a], [value, value, value]);
    }),
    { numRuns: runs(1_000) },
  );
});

test("setting a key of any document changes only that key, and at most its own line", async () => {
  const key = fc.constantFrom("a", "b", "c");
  const leaves = fc.dictionary(key, fc.oneof(fc.nat(), fc.constantFrom("x", "1.10", null)), { noNullPrototype: true });
  const document = fc.dictionary(key, leaves, { noNullPrototype: true });
  const style = fc.record({
    indent: fc.integer({ min: 1, max: 4 }),
    collectionStyle: fc.constantFrom("block", "flow"),
  });
  await fc.assert(
    fc.property(
      document,
      style,
      fc.constantFrom("\n", "\r\n"),
      key,
      key,
      (value: JsonObject, options, end, outer, inner) => {
        const before = stringify(value, {
          ...options,
          collectionStyle: options.collectionStyle === "flow" ? "flow" : "any",
        }).replaceAll("\n", ` # note${end}`);
        const after = edited(before, `${outer}.${inner}`, "new") ?? "";
        assert.deepEqual(parse(after), { ...value, [outer]: { ...mapAt(value, outer), [inner]: "new" } });
        assert.equal(after.split("# note").length, before.split("# note").length);
        assert.ok(before.split(end).filter((line) => !after.split(end).includes(line)).length <= 1);
      },
    ),
    { numRuns: runs(500) },
  );
});

test("Guarantee (git): adding a key or an item changes nothing else, and removing it gives the first bytes", async () => {
  const key = fc.constantFrom("a", "b", "c", "x.y/z");
  const scalar = fc.oneof(fc.nat(), tricky, fc.constantFrom("", "a=b c", "one\ntwo", "k: v\n# c\n", " x\n\n"));
  const nested = (inner: fc.Arbitrary<Json>, minKeys: number): fc.Arbitrary<Json> =>
    fc.oneof(
      inner,
      fc.dictionary(key, inner, { minKeys, noNullPrototype: true }),
      fc.array(inner, { minLength: minKeys, maxLength: 3 }),
    );
  const collections = (value: Json, path: Path): readonly Path[] =>
    typeof value !== "object"
      ? []
      : [path, ...jsonMembers(value).flatMap(([step, item]) => collections(item, [...path, step]))];
  const cases = fc.record({
    document: fc.dictionary(key, nested(nested(fc.oneof(fc.nat(), tricky), 1), 0), {
      minKeys: 1,
      noNullPrototype: true,
    }),
    indent: fc.integer({ min: 2, max: 4 }),
    indentSeq: fc.boolean(),
    form: fc.constantFrom("block", "flow", "json"),
    start: fc.constantFrom("", "\uFEFF", "# head\n", "---\n"),
    end: fc.constantFrom("\n", " # note\n", "\n\n# between\n"),
    lineEnd: fc.constantFrom("\n", "\r\n"),
    where: fc.nat(),
    deeper: fc.array(key, { maxLength: 2 }),
    value: nested(nested(scalar, 1), 0),
  });
  const edit = (text: string, path: Path, value: Json | undefined) =>
    applySplices(text, splicesFor(text, buildOutline(text, 100)?.[0], [{ path, value }]) ?? []);
  await fc.assert(
    fc.property(cases, ({ document, form, start, end, lineEnd, where, deeper, value, ...options }) => {
      const style = { ...options, version: "1.1", collectionStyle: form === "flow" ? "flow" : "any" } as const;
      const body = form === "json" ? `${JSON.stringify(document, null, 2)}\n` : stringify(document, style);
      const before = (start + body.replaceAll("\n", end)).replaceAll("\n", lineEnd);
      // In flow style, an empty map that was there can't be told from one that was added.
      const all = collections(document, []).filter(
        (one) => form === "block" || jsonMembers(at(document, ...one)).length > 0,
      );
      const parent = all[where % all.length] ?? [];
      const held = at(document, ...parent);
      const path = [...parent, Array.isArray(held) ? held.length : "new", ...deeper];
      const added = edit(before, path, value);
      assert.deepEqual(parse(added, { version: "1.1" }), applyAssignments(document, [{ path, value }]), added);
      assert.equal(edit(added, path, undefined), before);
    }),
    { numRuns: runs(300) },
  );
});

test("edits of an edited text become splices of the original, in order and without overlaps", async () => {
  const step = fc.record({ offset: fc.nat(), length: fc.nat(4), text: fc.stringMatching(/^[A-Z]{0,4}$/) });
  await fc.assert(
    fc.property(fc.array(step, { minLength: 1, maxLength: 6 }), (steps) => {
      let [text, edits]: [string, Edits] = ["abcdefghijklmnop", new Map()];
      for (const one of steps) {
        const offset = one.offset % (text.length + 1);
        const splice: Splice = { ...one, offset, length: Math.min(one.length, text.length - offset) };
        edits = withEdit(edits, { path: "f", text, documents: [], locked: null }, [splice]);
        text = applySplices(text, [splice]);
      }
      const { splices = [], text: result } = edits.get("f") ?? {};
      assert.equal(result, text);
      assert.ok(splices.every((one, index) => one.offset + one.length <= (splices[index + 1]?.offset ?? 16)));
    }),
    { numRuns: runs(2_000) },
  );
});
