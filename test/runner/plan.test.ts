// No test file is lost between `npm test`, `npm run test:full` and the tiers.
import assert from "node:assert/strict";
import { existsSync, globSync } from "node:fs";
import { test } from "node:test";
import { planRun } from "./plan.ts";
import { makeProject } from "./project.ts";
import { mainFiles } from "./quick-set.ts";
import { countUsableCores, findMissingPaths, groupFiles, isQuick } from "./selection.ts";
import { tiers } from "./tiers.ts";

const everyFile = globSync("test/**/*.test.ts").toSorted();
const filesRunBy = (...args: readonly string[]): readonly string[] =>
  groupFiles(planRun(args).files).flatMap((group) => group.files);

test("test:full runs every test file once, with types and lint", () => {
  assert.deepEqual(filesRunBy("--full").toSorted(), everyFile);
  assert.deepEqual(planRun(["--full"]).checks, ["types", "lint"]);
});

test("npm test and --skip-quick together run every test file once, and npm test says how many it leaves", () => {
  const rest = filesRunBy("--full", "--skip-quick");
  assert.deepEqual([...filesRunBy(), ...rest].toSorted(), everyFile);
  assert.equal(planRun([]).note, `${rest.length} slower files were left to npm run test:full.`);
  assert.deepEqual(planRun([]).checks, ["types", "lint-changed"]);
});

test("a long scenario starts before the others, which keep their order", () => {
  const [votes, say, denied] = ["votes", "say", "denied"].map((name) => `test/scenarios/${name}.test.ts`);
  assert.deepEqual(groupFiles([votes, say, denied])[0].files, [say, votes, denied]);
});

test("the processes follow the cores, as far as there are files and memory for them", () => {
  const processesOn = (cores: number, files = everyFile) => groupFiles(files, cores).map((group) => group.processes);
  assert.deepEqual(processesOn(2), [1, 1, 4]);
  assert.deepEqual(processesOn(8), [4, 4, 16]);
  assert.deepEqual(processesOn(8, [...mainFiles]), [1]);
  assert.deepEqual(
    [64, 16, 1].map((gib) => countUsableCores(8, gib * 2 ** 30)),
    [8, 4, 1],
  );
});

test("a new file is quick in a unit folder, and slow among the scenarios", () => {
  assert.deepEqual(["test/core/new.test.ts", "test/new/new.test.ts", "test/scenarios/new.test.ts"].map(isQuick), [
    true,
    true,
    false,
  ]);
  assert.ok(mainFiles.every((file) => filesRunBy().includes(file)));
});

test("every listed path exists", () => {
  assert.deepEqual(findMissingPaths(), []);
  for (const { globalSetup } of Object.values(tiers))
    assert.ok(globalSetup === undefined || existsSync(globalSetup), globalSetup);
});

test("npm test fails where a listed path does not exist", async (t) => {
  const { code, output } = await makeProject(t, {}).start("test/run.ts", []).ended;
  assert.match(output, /^These paths do not exist: test\//);
  assert.equal(code, 2);
});

test("an argument that names no test file is refused", () => {
  assert.throws(() => planRun(["test/none.test.ts"]), /There is no file test\/none\.test\.ts/);
  assert.throws(() => planRun(["test/run.ts"]), /is no \*\.test\.ts file/);
  assert.throws(() => planRun(["src"]), /holds no \*\.test\.ts file/);
});
