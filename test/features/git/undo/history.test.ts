// Tests which later commits count as a change of the lines that a commit wrote.
import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeRepository } from "../../../../demo/fakes/system/git/fake-repository.ts";
import type { GitRepository } from "../../../../src/core/ports/git.ts";
import { applySplices, type Splice } from "../../../../src/core/records/git.ts";
import { hashOf } from "../../../../src/features/git/run/approved.ts";
import { checkLinesUntouched } from "../../../../src/features/git/undo/history.ts";
import { memoryHost } from "../run/memory-host.ts";
import { unreachable } from "../run/stage.ts";

const path = "values.yaml";
const original = "cart: v1\nweb: v1\ndebug: true\nsearch: v1\n";
const newTag = { offset: original.indexOf("web: v1") + 5, length: 2, text: "v2" };
const removal = { offset: original.indexOf("debug"), length: "debug: true\n".length, text: "" };

/** `later` makes the commits after the bot's, whose text it gets. `override` replaces calls to the host. */
async function outcome(
  later: (git: FakeRepository, text: string) => unknown,
  splice: Splice = newTag,
  override: (landed: string, text: string) => Partial<GitRepository> = () => ({}),
): Promise<string> {
  const git = new FakeRepository("acme/deploy", { [path]: original });
  const text = applySplices(original, [splice]);
  const landed = git.push("main", { [path]: text }).id;
  later(git, text);
  const files = [{ path, before: hashOf(original), after: hashOf(text), splices: [splice], diff: [] }];
  const host = { ...memoryHost(git), ...override(landed, text) };
  return (await checkLinesUntouched(host, { branch: "main", files }, landed))?.message ?? "untouched";
}

const andBack = (from: string, to: string) => (git: FakeRepository, text: string) => {
  git.push("main", { [path]: text.replace(from, to) });
  git.push("main", { [path]: text });
};

test("commits to other files, to the next lines, and new lines around it leave a line untouched", async () => {
  assert.equal(await outcome(() => null), "untouched");
  assert.equal(await outcome((git) => git.push("main", { "README.md": "" })), "untouched");
  assert.equal(await outcome(andBack("cart: v1", "cart: v2")), "untouched");
  assert.equal(await outcome(andBack("debug: true\n", "")), "untouched");
  assert.equal(await outcome(andBack("web: v2\n", "a: 1\nweb: v2\nb: 1\n")), "untouched");
});

test("a line that was changed and changed back, or whose file was deleted, is touched", async () => {
  assert.match(await outcome(andBack("web: v2", "web: v3")), /changed the same lines of values.yaml/);
  assert.match(await outcome((git) => git.push("main", { [path]: null })), /changed the same lines/);
});

test("a removed line that somebody has added and removed again is touched", async () => {
  assert.match(await outcome(andBack("search", "debug: true\nsearch"), removal), /changed the same lines/);
  assert.equal(await outcome(andBack("cart: v1", "cart: v2"), removal), "untouched");
});

test("the older state of a file in a merged branch is no change", async () => {
  const merge = (git: FakeRepository) => {
    const side = git.store([git.get("main").parents[0] ?? ""], { "README.md": "" });
    git.setBranch("main", git.store([git.get("main").id, side.id], { "README.md": "" }).id);
  };
  assert.equal(await outcome(merge), "untouched");
});

test("the bot can't tell after a forced push, or after too many commits", async () => {
  const rewrite = (git: FakeRepository, text: string) => git.setBranch("main", git.store([], { [path]: text }).id);
  assert.match(await outcome(rewrite), /can't tell/);
  const many = (git: FakeRepository) => Array.from({ length: 51 }, (_, one) => git.push("main", { n: String(one) }));
  assert.match(await outcome(many), /can't tell/);
});

const otherFile = (git: FakeRepository) => git.push("main", { "README.md": "" });

test("the lines don't count as untouched if the host fails to answer any of the calls", async () => {
  const failures: Parameters<typeof outcome>[2][] = [
    () => ({ head: async () => unreachable }),
    () => ({ commitsBetween: async () => unreachable }),
    (landed, text) => ({ readFile: async (id) => (id === landed ? unreachable : text) }),
    (landed, text) => ({ readFile: async (id) => (id === landed ? text : unreachable) }),
  ];
  for (const failure of failures) assert.equal(await outcome(otherFile, newTag, failure), unreachable.message);
});

test("a file that the landed commit lacks, or has with another text than was approved, is touched", async () => {
  const reading = (text: string | null) => outcome(otherFile, newTag, () => ({ readFile: async () => text }));
  const approved = applySplices(original, [newTag]);
  assert.equal(await reading(approved), "untouched");
  assert.match(await reading(null), /changed the same lines/);
  assert.match(await reading(`# merged\n${approved}`), /changed the same lines/);
});

test("a file with too many changed lines to compare is touched", async () => {
  const append = (count: number) => (git: FakeRepository, text: string) =>
    git.push("main", { [path]: text + "# note\n".repeat(count) });
  assert.equal(await outcome(append(10)), "untouched");
  assert.match(await outcome(append(2_001)), /changed the same lines/);
});
