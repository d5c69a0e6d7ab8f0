// A test of a guarantee gets no second try, in a shared process and in a tier.
import assert from "node:assert/strict";
import { test } from "node:test";
import { countingTest, makeProject } from "./project.ts";

/** In parts, so that the list of guarantees does not take it for a test of this file. */
const guarantee = ["Guarantee", "(votes): One counts once"].join(" ");
const fail = '() => { throw new Error("broke"); }';
const failsPlainly = `test("plain", ${fail});`;
const sourceOf = (body: string): string => `import { after, before, describe, test } from "node:test";\n${body}`;

const failed = (file: string): string => `a test of a guarantee failed in ${file}`;
const cutShort = (file: string): string => `${file} did not run to its end`;
const notRun = (file: string): string => `"${guarantee}" did not run in ${file}`;

type Case = readonly [name: string, body: string, reason: (file: string) => string];

const cases: readonly Case[] = [
  ["failed", `test("${guarantee}", ${fail});`, failed],
  ["subtest", `test("story", (t) => t.test("${guarantee}", ${fail}));`, failed],
  ["suite", `describe("${guarantee}", () => { ${failsPlainly} });`, failed],
  ["hook", `before(${fail}); test("plain", () => {});`, cutShort],
  ["last-hook", `after(${fail}); ${failsPlainly}`, cutShort],
  ["import", 'import "./missing.ts";', cutShort],
  ["late-import", `${failsPlainly} await import("./missing.ts");`, cutShort],
  ["time-out", 'test("plain", { timeout: 1 }, () => new Promise((end) => setTimeout(end, 50)));', cutShort],
  ["unreached", 'import { story } from "./story.ts"; test("story", story);', notRun],
  ["guarantees/plain", failsPlainly, (file) => `${file} tests guarantees`],
];

/** It would end a shared process, after which nothing is retried. */
const crash: Case = [
  "crash",
  `${failsPlainly} test("dies", () => new Promise(() => setTimeout(process.exit, 50, 1)));`,
  cutShort,
];

const story = `export async function story(t) { (${fail})(); await t.test("${guarantee}", () => {}); }`;

for (const [ending, program, argument, tried] of [
  ["test", "test/run.ts", "test", cases],
  ["systems", "test/run-tier.ts", "systems", [...cases, crash]],
] as const) {
  const fileOf = (name: string): string => `test/${name}.${ending}.ts`;

  test(`${program} retries no file that leaves a guarantee in doubt, and says why`, async (t) => {
    const files = Object.fromEntries(tried.map(([name, body]) => [fileOf(name), sourceOf(body)]));
    const project = makeProject(t, { ...files, "test/story.ts": story });

    const { code, output } = await project.start(program, [argument], { TEST_RETRY: "1" }).ended;

    const said = /^No retry: .*/m.exec(output)?.[0] ?? output;
    for (const [name, , reason] of tried) assert.ok(said.includes(reason(fileOf(name))), `${name}: ${said}`);
    assert.equal(code, 1);
  });

  test(`${program} retries a file whose guarantees passed beside another test that failed`, async (t) => {
    const project = makeProject(t, { [fileOf("a")]: `${countingTest("flaky", 1)} test("${guarantee}", () => {});` });

    const { code, output } = await project.start(program, [argument], { TEST_RETRY: "1" }).ended;

    assert.deepEqual([code, project.lines("runs")], [0, ["flaky", "flaky"]], output);
  });
}
