// The program behind `.ci/run`, which has run `npm ci`.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readArguments } from "../runner/arguments.ts";
import { type ChildOptions, runChild, stopChildrenOnExit } from "../runner/children.ts";
import { print } from "../runner/format.ts";
import { installedPackage } from "../support/installed.ts";
import { isInstalled } from "./debian.ts";
import { executeCi, hasPassed, type Machine, type Row } from "./execute.ts";
import { planCi, usage } from "./plan.ts";
import { formatSummary } from "./summary.ts";

const plan = readArguments(planCi, usage);
stopChildrenOnExit();
const logs = mkdtempSync(join(tmpdir(), "countersign-ci-"));
process.on("exit", () => rmSync(logs, { recursive: true, force: true }));

// The runners try a failed file once more, and name it in this log. The fault programme and the benchmarks have no retry.
const [flakyLog, failureLog] = [join(logs, "flaky"), join(logs, "failures")];
for (const log of [flakyLog, failureLog]) writeFileSync(log, "");
Object.assign(
  process.env,
  { TEST_RETRY: "1", TEST_FLAKY_LOG: flakyLog, TEST_FAILURE_LOG: failureLog },
  plan.isAll && { PROPERTY_RUNS: "full" },
);

function fail(error: unknown): false {
  print(String(error));
  return false;
}

const passes = ([program = "", ...args]: readonly string[], more: Partial<ChildOptions> = {}): Promise<boolean> =>
  runChild(program, args, { env: process.env, ...more }).then((code) => code === 0, fail);

const machine: Machine = {
  run(command) {
    print(`\n== ${command.join(" ")}`);
    return passes(command);
  },
  start(command, niceness) {
    const logFile = join(mkdtempSync(join(logs, "beside-")), "output");
    const running = passes(command, { logFile, niceness });
    return () => running.finally(() => print(`\n== ${command.join(" ")}\n${readFileSync(logFile, "utf8").trimEnd()}`));
  },
  isInstalled,
  installPackage: () => installedPackage().then(() => true, fail),
  seconds: () => process.uptime(),
};

const npmCi: Row = { name: "npm ci", seconds: Number(process.env.CI_INSTALL_SECONDS ?? 0), result: "passed", note: "" };
const rows = [npmCi, ...(await executeCi(plan, machine))];
print(formatSummary(plan, { rows, seconds: npmCi.seconds + process.uptime(), flaky: readFileSync(flakyLog, "utf8") }));
// Last, since a log that is cut keeps its end, and the summary's lists of files are long.
print(readFileSync(failureLog, "utf8"));
process.exit(hasPassed(rows) ? 0 : 1);
