// Checks the files in .github with actionlint and zizmor. Neither uses the network.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { condaProgram } from "../support/conda.ts";

const actionlint = await condaProgram("actionlint", "1.7.12");
const zizmor = await condaProgram("zizmor", "1.23.1");

/** Without the environment, so that no token and no other linter of this machine changes the result. */
function run(program: string, args: readonly string[], input = "") {
  const { status, stdout, stderr, error } = spawnSync(program, args, { env: {}, input, encoding: "utf8" });
  return { status, output: `${stdout}${stderr}${error ?? ""}` };
}

test("actionlint finds nothing in the workflows", () => {
  const { status, output } = run(actionlint, globSync(".github/workflows/*.yml"));
  assert.equal(status, 0, output);
});

test("zizmor finds nothing in the workflows, their action and Dependabot's configuration", () => {
  const files = globSync(".github/**/*.yml");
  const { status, output } = run(zizmor, ["--offline", "--strict-collection", "--no-progress", ...files]);
  assert.equal(status, 0, output);
});

test("actionlint finds a misspelt key of the matrix", () => {
  const misspelt = readFileSync(".github/workflows/ci.yml", "utf8").replace("matrix.tier", "matrix.teir");
  assert.match(run(actionlint, ["-"], misspelt).output, /property "teir" is not defined/);
});
