// Looks for code that finds a fact by matching words in one of the bot's own sentences.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { test } from "node:test";

/** The first words of patterns for other programs' messages. A fact of the bot's gets a field, such as a refusal's `cause`. */
const ofOtherPrograms: readonly string[] = [
  "API rate limit",
  "deadline exceeded",
  "FFFD",
  "handler found",
  "permissions requested are not granted",
  "rate limit",
];

const oldRecords = "src/core/records/old-sentences.ts";

/** Here a plain `message` is mostly another program's. */
const readsOtherPrograms = /^src\/(?:diagnosis|integrations|jobs|kubernetes|store)\//;

const ownSentence =
  /(?:\b(?:says|hint|title|summary|because|brief|note|gap)|\b(?:refusal|found|read|parsed)\.message)$/;
const byMethod = /\.(?:includes|startsWith|endsWith|indexOf|match|matchAll)\(\s*(?<pattern>"[^"]*"|`[^`]*`|\/.*\/)/g;
const byRegExp = /\/[a-z]*\.(?:test|exec)\(\s*(?<subject>[\w.?]+)/g;

function findMatchedWords(file: string, text: string): readonly string[] {
  const lineBefore = (index: number): string => text.slice(text.lastIndexOf("\n", index) + 1, index);
  const uses = [
    ...text.matchAll(byMethod).map(({ index, groups }) => [lineBefore(index).replace(/\?$/, ""), groups?.pattern]),
    ...text.matchAll(byRegExp).map(({ index, groups }) => [
      groups?.subject,
      lineBefore(index)
        .split(/[ (!]\//)
        .at(-1),
    ]),
  ];
  return uses.flatMap(([subject = "", pattern = ""]) => {
    const isOwn = ownSentence.test(subject) || (subject.endsWith("message") && !readsOtherPrograms.test(file));
    const words = /[a-z']{3,}(?: [a-z']+)*|“/i.exec(pattern.replaceAll(/\$\{[^}]*\}|\\./g, "|"));
    return isOwn && words !== null ? [words[0]] : [];
  });
}

test("the search finds the usual forms, and leaves other programs' messages alone", () => {
  const find = (line: string) => findMatchedWords("src/integrations/any.ts", line);
  assert.deepEqual(find('return request.says.includes("Warning: ");'), ["Warning"]);
  assert.deepEqual(find("return /lacks a right/.test(found.message);"), ["lacks a right"]);
  assert.deepEqual(find("const value = /“([^”]+)”/u.exec(refusal.message)?.[1];"), ["“"]);
  assert.deepEqual(find('return error.message.startsWith("READONLY");'), []);
});

test("no code finds a fact by parsing the bot's own sentences", () => {
  const found = globSync("src/**/*.ts")
    .filter((file) => file !== oldRecords)
    .flatMap((file) => findMatchedWords(file, readFileSync(file, "utf8")));
  assert.deepEqual(found.toSorted(), ofOtherPrograms.toSorted());
});
