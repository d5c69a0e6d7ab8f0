// `.ci/run` with fakes for npm, apt-get and node: what it runs, what it leaves out, and how it ends.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { chmodSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { makeProject } from "./project.ts";

const fakes: Readonly<Record<string, string>> = {
  "bin/apt-get": "#!/bin/sh\n",
  "bin/npm": `#!/bin/sh
    echo "$*" >> calls
    [ "$2" != test:browser ] || echo "FLAKY: one file" >> "$TEST_FLAKY_LOG"
    [ "$*" != "$FAILING" ]`,
  "node_modules/.bin/node": '#!/bin/sh\ncase "$1" in *affected*) for tier in $UNAFFECTED; do echo $tier; done;; esac',
};

interface CiRun {
  readonly code: number | null;
  readonly output: string;
  readonly calls: readonly string[];
}

function runCi(t: TestContext, variables: NodeJS.ProcessEnv): CiRun {
  const { directory, lines } = makeProject(t, { ...fakes, ".ci/run": readFileSync(".ci/run", "utf8") });
  for (const name of Object.keys(fakes)) chmodSync(join(directory, name), 0o755);
  const env = { PATH: `${join(directory, "bin")}:${process.env.PATH}`, ...variables };
  const { status, stdout } = spawnSync("bash", [".ci/run"], { cwd: directory, env, encoding: "utf8" });
  return { code: status, output: stdout, calls: lines("calls") };
}

const always = ["ci", "test", "run test:full -- --skip-quick"];
const faults = "run test:faults -- --minutes 1";

test("CI runs every tier once, and names flaky files at its end", (t) => {
  const { code, output, calls } = runCi(t, {});
  const tiers = ["browser", "real", "postgres", "queues", "systems"].map((tier) => `run test:${tier}`);
  assert.deepEqual(calls.toSorted(), [...always, ...tiers, faults, "run bench -- --quick --guards"].toSorted());
  assert.match(output, /FLAKY: one file\n\n== all of it: \d+ s\n$/);
  assert.equal(code, 0);
});

test("a step that fails, also beside another, fails the run and is not repeated", (t) => {
  for (const failing of ["test", "run test:postgres", "run test:queues", "run test:real", faults]) {
    const { code, calls } = runCi(t, { FAILING: failing });
    assert.deepEqual([code, calls.filter((call) => call === failing)], [1, [failing]]);
  }
});

test("tiers that the rule leaves out are not run, and are named", (t) => {
  const { code, output, calls } = runCi(t, {
    CI_BASE: "main",
    UNAFFECTED: "browser postgres real systems faults bench",
  });
  assert.deepEqual([code, calls], [0, [...always, "run test:queues"]]);
  assert.match(output, /^LEFT OUT: real, which no change since main can affect\.$/m);
});
