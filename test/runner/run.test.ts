// The runners as programs: what they print, when they retry, and how they stop.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { until } from "../cluster/until.ts";
import { countingTest, makeProject } from "./project.ts";

const inCi: NodeJS.ProcessEnv = { TEST_RETRY: "1", TEST_FLAKY_LOG: "flaky" };
const goodAndFlaky = { "test/a.test.ts": countingTest("good", 0), "test/b.test.ts": countingTest("flaky", 1) };

test("a run that passes prints a line for its group and a closing count, and runs only the named files", async (t) => {
  const { code, output } = await makeProject(t, goodAndFlaky).start("test/run.ts", ["test/a.test.ts"]).ended;
  assert.match(output, /^ok {5}units: 1 test in 1 file, \d+ s\nPASSED: 1 test passed, 0 failed; 1 file, .*\n$/);
  assert.equal(code, 0);
});

test("outside CI a failure is printed in full and is not tried again", async (t) => {
  const project = makeProject(t, goodAndFlaky);
  const { code, output } = await project.start("test/run.ts", ["test"]).ended;
  assert.match(output, /✖ test\/b\.test\.ts > flaky\n +Error: flaky broke\n +at .*\nFAILED: 1 test passed, 1 failed/s);
  assert.deepEqual([code, project.lines("runs")], [1, ["good", "flaky"]]);
});

test("CI runs only the failed file again, and names it FLAKY at the end", async (t) => {
  const project = makeProject(t, goodAndFlaky);
  const { code, output } = await project.start("test/run.ts", ["test"], inCi).ended;
  const named = "FLAKY: test/b.test.ts passed only on its second try.";
  assert.ok(output.includes("flaky broke") && output.endsWith(`${named}\n`), output);
  assert.deepEqual([code, project.lines("runs"), project.lines("flaky")], [0, ["good", "flaky", "flaky"], [named]]);
});

test("a file that fails twice fails the run, and gets no third try", async (t) => {
  const project = makeProject(t, { "test/a.test.ts": countingTest("bad", 2) });
  const { code } = await project.start("test/run.ts", ["test"], inCi).ended;
  assert.deepEqual([code, project.lines("runs")], [1, ["bad", "bad"]]);
  assert.deepEqual(project.lines("flaky"), ["FAILED: test/a.test.ts failed on its second try too."]);
});

test("a failure is kept for the end of a CI run, where a log that was cut still shows it", async (t) => {
  const project = makeProject(t, { "test/a.test.ts": countingTest("bad", 2) });
  await project.start("test/run.ts", ["test"], { TEST_FAILURE_LOG: "failures" }).ended;
  assert.match(project.lines("failures").join("\n"), /✖ test\/a\.test\.ts > bad\n +Error: bad broke/);
});

test("a process that exits before its last file, even with code 0, fails the run without a retry", async (t) => {
  const project = makeProject(t, { ...goodAndFlaky, "test/c.test.ts": "process.exit(0);" });
  const { code, output } = await project.start("test/run.ts", ["test"], inCi).ended;
  assert.match(output, /did not finish: .*test\/c\.test\.ts/);
  assert.deepEqual([code, project.lines("runs")], [1, ["good", "flaky"]]);
});

const globalSetup = `
  import { appendFileSync } from "node:fs";
  export function globalSetup() { appendFileSync("runs", "set-up\\n"); }
  export function globalTeardown() { appendFileSync("runs", "teardown\\n"); }`;

test("a tier retries the file that failed, also by a test defined elsewhere, after a new global set-up", async (t) => {
  const project = makeProject(t, {
    "test/postgres/global.ts": globalSetup,
    "test/contract.ts": countingTest("flaky", 1),
    "test/a.postgres.ts": countingTest("good", 0),
    "test/b.postgres.ts": 'import "./contract.ts";',
  });
  const { code, output } = await project.start("test/run-tier.ts", ["postgres"], inCi).ended;
  assert.ok(output.endsWith("FLAKY: test/b.postgres.ts passed only on its second try.\n"), output);
  assert.deepEqual(project.lines("runs"), ["set-up", "good", "flaky", "teardown", "set-up", "flaky", "teardown"]);
  assert.equal(code, 0);
});

test("a file with a control plane of its own runs after the shared one has stopped", async (t) => {
  const names = ["a", "git", "z"];
  const files = Object.fromEntries(names.map((name) => [`test/scenarios/${name}.real.ts`, countingTest(name, 0)]));
  const project = makeProject(t, { "test/cluster/global.ts": globalSetup, ...files });
  const { code, output } = await project.start("test/run-tier.ts", ["real"]).ended;
  assert.match(output, /PASSED: 3 tests passed, 0 failed; 3 files/);
  assert.deepEqual([code, project.lines("runs")], [0, ["set-up", "a", "z", "teardown", "git"]]);
});

for (const hook of ["globalSetup", "globalTeardown"])
  test(`a tier whose ${hook} fails is not tried again`, async (t) => {
    const project = makeProject(t, {
      "test/postgres/global.ts": `export function ${hook}() { throw new Error("no server"); }`,
      "test/a.postgres.ts": countingTest("good", 0),
    });
    const { code, output } = await project.start("test/run-tier.ts", ["postgres"], inCi).ended;
    assert.doesNotMatch(output, /once more/);
    assert.equal(code, 1, output);
  });

/** Starts a child in a process group of its own, which ignores SIGTERM and has a child too. Notes all three in `pids`. */
const hangingTest = `
  import { spawn } from "node:child_process";
  import { test } from "node:test";
  test("hangs", () => new Promise(() => {
    spawn("sh", ["-c", 'trap "" TERM; sleep 120 & printf "%s\\\\n" $PPID $$ $! > pids; wait'], { detached: true });
  }));`;

/** A zombie has ended; in a container nothing may collect it. */
function isRunning(pid: string): boolean {
  try {
    const state = existsSync("/proc/self/stat")
      ? readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)
      : execFileSync("ps", ["-o", "state=", "-p", pid], { encoding: "utf8" });
    return state?.startsWith("Z") === false;
  } catch {
    return false;
  }
}

for (const [program, argument, signal, exitCode] of [
  ["test/run.ts", "test", "SIGINT", 130],
  ["test/run-tier.ts", "systems", "SIGTERM", 143],
] as const)
  test(`after ${signal}, ${program} ends its children and their children`, async (t) => {
    const project = makeProject(t, { "test/a.test.ts": hangingTest, "test/a.systems.ts": hangingTest });
    const { child, ended } = project.start(program, [argument]);
    t.after(() => void child.kill());
    const pids = await until({ what: "the processes", withinMs: 120_000 }, async () =>
      project.lines("pids").length === 3 ? project.lines("pids") : undefined,
    );
    assert.deepEqual(pids.filter(isRunning), pids);
    child.kill(signal);
    assert.equal((await ended).code, exitCode);
    assert.deepEqual(pids.filter(isRunning), []);
  });
