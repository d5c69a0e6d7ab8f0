// Tests that manifests are parsed off the main thread as kubectl parses them, or are refused.
import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { isRefusal, type Refusal } from "../../../src/core/refusal.ts";
import { openManifests } from "../../../src/integrations/yaml/manifests.ts";
import { hostileYaml } from "../../support/hostile.ts";

const manifests = openManifests();
after(() => manifests.close());

const head = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n";

async function refusal(text: string): Promise<Refusal> {
  const answer = await manifests.read(text);
  assert.ok(isRefusal(answer), `not refused: ${JSON.stringify(answer).slice(0, 200)}`);
  return answer;
}

async function contents(text: string): Promise<readonly unknown[]> {
  const answer = await manifests.read(text);
  assert.ok(!isRefusal(answer), isRefusal(answer) ? answer.message : "");
  return answer.map((document) => document.content);
}

async function specOf(text: string): Promise<unknown> {
  const [content] = await contents(`${head}spec:\n${text}\n`);
  return (content as { readonly spec: unknown }).spec;
}

describe("Guarantee (input): A manifest is read as kubectl reads it", () => {
  // Each line was read by kubectl itself: kubectl patch --local --type merge -p '{}' -o json -f FILE
  const readings: readonly (readonly [string, unknown])[] = [
    ["  defaultMode: 0400", { defaultMode: 256 }],
    ["  defaultMode: 0o400", { defaultMode: 256 }],
    ["  a: 08", { a: 8 }],
    ["  a: 0x1F\n  b: 0b11\n  c: 1_000\n  d: 12:30:45", { a: 31, b: 3, c: 1000, d: "12:30:45" }],
    [
      "  a: yes\n  b: NO\n  c: on\n  d: Off\n  e: y\n  f: yEs",
      { a: true, b: false, c: true, d: false, e: true, f: "yEs" },
    ],
    ["  y: 1\n  8080: 2\n  1.10: 3", { true: 1, 8080: 2, "1.1": 3 }],
    ["  a: .\n  b: ..\n  c: '.'\n  .: {}", { a: ".", b: "..", c: ".", ".": {} }],
    ["  a: 2026-11-21\n  b: 2026-11-21T10:00:00Z", { a: "2026-11-21", b: "2026-11-21T10:00:00Z" }],
    ["  a: &a {x: 1, z: 2}\n  b:\n    <<: *a\n    z: 3", { a: { x: 1, z: 2 }, b: { x: 1, z: 3 } }],
    ["  a: &a x\n  b: *a\n  c: ~\n  d:", { a: "x", b: "x", c: null, d: null }],
    ["  b: !!str 5\n  c: !!binary aGk=", { b: "5", c: "hi" }],
    ['  a: "text\n"\n  b: [\n    1\n  ]\n  c: {\n  x: 1\n  }', { a: "text ", b: [1], c: { x: 1 } }],
    ["  a: 'one\n  two\n\n\n  three'", { a: "one two\n\nthree" }],
    ["  a: x\n  a: x", { a: "x" }],
  ];
  for (const [text, spec] of readings)
    test(JSON.stringify(text), async () => {
      assert.deepEqual(await specOf(text), spec);
    });

  test("a version of YAML at the top changes nothing", async () => {
    assert.equal((await contents(`%YAML 1.1\n---\n${head}`)).length, 1);
  });
});

describe("refused with line and field: what kubectl refuses, and what kubectl and the cluster take differently", () => {
  const cases: readonly (readonly [string, string, RegExp])[] = [
    ["a key with two values", "data:\n  a: x\n  a: z\n", /^Line 7, data\.a, .*given twice/],
    ["two keys that become one", 'data:\n  1: x\n  "1": z\n', /^Line 7, data\.1, .*given twice/],
    ["a merge after the key", "x: &x {a: b}\nspec:\n  a: c\n  <<: *x\n", /^Line 8, spec, .*“a”/],
    ["a number that would be rounded", "spec:\n  x: 9007199254740993\n", /^Line 6, spec\.x, .*9007199254740993/],
    ["a number that only floating point holds", "spec:\n  x: 123456789012345678901234\n", /^Line 6.*quote|digits/],
    ["a tag of one's own", "spec:\n  x: !Pa55word\n", /^Line 6, spec\.x, .*!Pa55word is a tag/],
    ["not a number", "spec:\n  x: .nan\n", /^Line 6, spec\.x,/],
    ["bytes that are no text", "spec:\n  x: !!binary gIGC\n", /^Line 6, spec\.x, .*!!binary/],
    ["an alias to nothing", "spec: *nowhere\n", /^Line 5/],
    ["a list as key", "spec:\n  ? [a, b]\n  : c\n", /^Line 6/],
    ["a prototype as key", "spec:\n  __proto__: {polluted: true}\n", /^Line 6/],
    ["a bidirectional key", 'spec:\n  "a\\u202Eb": c\n', /^Line 6/],
  ];
  for (const [name, text, message] of cases)
    test(name, async () => {
      const refused = await refusal(head + text);
      assert.equal(refused.code, "bad-yaml");
      assert.match(refused.message, message);
    });

  test("syntax errors name their line", async () => {
    assert.match((await refusal(`${head}data: {a: [}\n`)).message, /^Line 5/);
    assert.match((await refusal(`${head}data:\n\t- x\n`)).message, /^Line 6|^Line 5/);
  });
});

describe("documents", () => {
  test("several documents keep their order and their lines", async () => {
    const answer = await manifests.read(`---\n${head}---\n# nothing\n---\n${head.replace("name: a", "name: b")}`);
    assert.ok(!isRefusal(answer));
    assert.deepEqual(
      answer.map(({ index, line }) => [index, line]),
      [
        [1, 2],
        [2, 9],
      ],
    );
  });

  test("JSON is read as well", async () => {
    const object = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "a" },
      spec: { n: [1, 2.5, null, true, "x\ty"] },
    };
    assert.deepEqual(await contents(JSON.stringify(object, null, "\t")), [object]);
  });

  test("lists are taken apart, also within lists", async () => {
    const item = (name: string) => ({ apiVersion: "v1", kind: "Pod", metadata: { name } });
    const list = (items: unknown[]) => ({ apiVersion: "v1", kind: "List", items });
    assert.deepEqual(await contents(JSON.stringify(list([item("a"), list([item("b")]), item("c")]))), [
      item("a"),
      item("b"),
      item("c"),
    ]);
  });

  test("what lacks apiVersion, kind or metadata.name is incomplete, also within a list", async () => {
    for (const text of [
      "kind: Pod\nmetadata: {name: a}",
      "apiVersion: v1\nmetadata: {name: a}",
      "apiVersion: v1\nkind: Pod",
      "- a\n- b",
      "just words",
      "apiVersion: v1\nkind: Pod\nmetadata: {name: 7}",
      "apiVersion: v1\nkind: List\nitems:\n- kind: Pod\n",
    ])
      assert.equal((await refusal(text)).code, "incomplete-object", text);
  });

  test("a name with invisible characters is refused and the character named", async () => {
    const refused = await refusal('apiVersion: v1\nkind: Pod\nmetadata:\n  name: "a\\u202Eb"\n');
    assert.match(refused.message, /metadata\.name holds the invisible character U\+202E/);
    assert.match((await refusal('apiVersion: v1\nkind: Pod\nmetadata:\n  name: "a\\0b"\n')).message, /U\+0000/);
  });

  test("nothing at all is an empty manifest", async () => {
    for (const text of ["", "\n\n", "---\n---\n", "# only words\n"])
      assert.equal((await refusal(text)).code, "empty-manifest");
  });
});

test("a manifest is read out of its code block, and every line keeps its number", async () => {
  const fenced = `\n\`\`\`yaml\n${head}data: {a: b}\n\`\`\`\n`;
  assert.deepEqual(await contents(fenced), await contents(`${head}data: {a: b}\n`));
  const { message } = await refusal(fenced.replace("a: b", "a: @b"));
  assert.match(message, /^Line 7/);
});

describe("bombs are refusals, and the main loop goes on", () => {
  test("Guarantee (input): Manifests crafted to exhaust the parser are refused, and the bot keeps answering", async () => {
    // Turns, not times: a thread of its own parses while this one turns on, on a busy machine too.
    let turns = 0;
    const turning = setInterval(() => {
      turns += 1;
    }, 1);
    for (const [name, text] of Object.entries(hostileYaml)) {
      const refused = await refusal(text);
      assert.ok(["bad-yaml", "manifest-too-large", "slow-manifest"].includes(refused.code), `${name}: ${refused.code}`);
    }
    clearInterval(turning);
    assert.ok(turns > 3 * Object.keys(hostileYaml).length, `the main loop turned ${turns} times`);
    assert.deepEqual(Object.keys(Object.prototype), []);
  });

  test("20,000 keys are read in time", async () => {
    const keys = Array.from({ length: 20_000 }, (_, index) => `  key${index}: "v"`).join("\n");
    const [content] = await contents(`${head}data:\n${keys}\n`);
    assert.equal(Object.keys((content as { data: object }).data).length, 20_000);
  });

  test("what is too slow is refused, and the next text gets a fresh worker", async () => {
    const hasty = openManifests({ deadlineMs: 1 });
    const slow = await hasty.read(`${head}data:\n${"  ? x\n".repeat(10_000)}`);
    assert.ok(isRefusal(slow) && slow.code === "slow-manifest");
    const again = await hasty.read(head);
    assert.ok(isRefusal(again) && again.code === "slow-manifest");
    await hasty.close();
  });

  test("a text after a slow one is read", async () => {
    const generous = openManifests({ deadlineMs: 1_500, nodes: 10_000_000, aliases: 10_000_000, depth: 1_000_000 });
    assert.ok(isRefusal(await generous.read(hostileYaml["a billion laughs"])));
    assert.ok(!isRefusal(await generous.read(head)));
    await generous.close();
  });

  test("time in which the process gets no CPU does not count against a text", async (t) => {
    t.mock.method(process, "cpuUsage", () => ({ user: 0, system: 0 }));
    const hasty = openManifests({ deadlineMs: 1 });
    t.after(() => hasty.close());
    assert.ok(!isRefusal(await hasty.read(head)));
  });
});
