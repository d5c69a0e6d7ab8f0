// Tests how `set config` and `set env` read a .env file.
import assert from "node:assert/strict";
import { test } from "node:test";
import { formatKeptParts, fromEnvFileFlag } from "../../src/commands/cluster/edits/env-file.ts";
import { setConfig } from "../../src/commands/cluster/set-config.ts";
import { setEnv } from "../../src/commands/cluster/set-env.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { splitKeyValues } from "../../src/core/verbs/key-values.ts";

const flag = { fromEnvFile: "app.env" };

test("the lines become typed pairs, with any line ends", () => {
  const lines = ["\uFEFF# a note", "", '  A="x y"', "B=1 # two", "C=a=b ", "D=", "e.f=é\\n$A"];
  const values = { OLD: null, A: '"x y"', B: "1 # two", C: "a=b ", D: "", "e.f": "é\\n$A" };
  const pairs = Object.entries(values).map(([key, value]) => ({ key, value }));
  for (const end of ["\n", "\r\n", "\r"]) {
    const { data, ...rest } = setConfig.attachment.insert({ ...flag, data: "OLD-" }, lines.join(end));
    assert.deepEqual([splitKeyValues(data), rest], [pairs, {}]);
  }
  assert.deepEqual(formatKeptParts(pairs), [
    "The quotes are part of the value of A.",
    "The # and what follows it are part of the value of B.",
    "The spaces at the start or end are part of the value of C.",
  ]);
});

test("a mistake or a credential refuses the whole file, and is not repeated", () => {
  const rows: readonly (readonly [string, RegExp, object?])[] = [
    ["A=1\nexport B=hunter2", /Line 2 .*Remove “export”/],
    ["hunter2", /from your shell/],
    ["A = hunter2", /no space before/],
    ['A="one\nhunter2"', /Line 2 .*ends with its line/],
    ["A=1\nA=2", /given twice/],
    ["A=1", /given twice/, { variables: "A=2" }],
    ["# nothing", /no line/],
    ["A=a\u200bb", /invisible/],
    ["DB_PASSWORD=hunter2-Zq81", /contains-credential/],
    ['DB_PASSWORD="hunter2-Zq81" # prod', /contains-credential/],
    ["WORD=hunter2-Zq81", /contains-credential/, { prefix: "DB_PASS" }],
    [Array.from({ length: 101 }, (_, index) => `K${index}=1`).join("\n"), /at most 100 keys/],
  ];
  for (const [text, expected, typed] of rows) {
    const answer = JSON.stringify(setEnv.attachment.insert({ ...flag, ...typed }, text));
    assert.match(answer, expected);
    assert.doesNotMatch(answer, /hunter2/);
  }
});

test("without a file the flag opens a form, or is refused", () => {
  assert.equal(setEnv.attachment.form(flag)?.title, "Read a .env file");
  assert.ok(isRefusal(fromEnvFileFlag.read("app.env")));
});
