// Checks that the README is short, and that the commands it shows exist.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { cliCommands } from "../../src/cli/commands.ts";
import { verbs } from "../../src/commands/index.ts";
import { verbWord } from "../../src/core/verbs/verb-aliases.ts";

const readme = readFileSync("README.md", "utf8");

function assertKnown(pattern: RegExp, known: readonly string[]): void {
  const named = [...readme.matchAll(pattern)].map(([, name = ""]) => name);
  assert.notDeepEqual(named, [], `nothing matches ${pattern}`);
  assert.deepEqual(
    named.filter((name) => !known.includes(name)),
    [],
  );
}

test("the README fits two screens", () => {
  assert.ok(readme.split("\n").length <= 75, "move the details to a page of docs/");
});

test("the README's first screen names Kubernetes, and has the commands from the clone to the tests", () => {
  const lines = readme.split("\n");
  assert.match(lines[2] ?? "", /Kubernetes/);
  assert.match(lines.slice(0, 20).join("\n"), /^git clone .*\ncd countersign\nnpm ci\nnpm run demo .*\nnpm test /m);
});

test("the README's animation is a small GIF that repeats", () => {
  const gif = readFileSync(/<img src="(.+?)"/.exec(readme)?.[1] ?? "");
  assert.equal(gif.toString("latin1", 0, 6), "GIF89a");
  assert.ok(gif.includes("NETSCAPE2.0"), "it has the extension that makes it loop");
  assert.ok(gif.length < 500_000, `it has ${gif.length} bytes`);
});

test("every npm script that the README names exists", () => {
  const { scripts } = JSON.parse(readFileSync("package.json", "utf8")) as { readonly scripts: object };
  assertKnown(/\bnpm (?!ci\b)(?:run (?:-s )?)?([\w:]+)/g, Object.keys(scripts));
});

test("every chat command and every command of the command line that the README shows exists", () => {
  assertKnown(
    /(?:\/ops|"ana:) (?!press )([a-z-]+)/g,
    [...verbs.values()].map(({ name }) => verbWord(name)),
  );
  assertKnown(
    /countersign -- ([a-z-]+)/g,
    cliCommands.map(({ name }) => name),
  );
});
