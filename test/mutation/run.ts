// The program behind `npm run test:mutation`: disables each guard of the auditor's list in turn, and looks for a test that fails.
import { mkdtempSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { print } from "../runner/format.ts";
import { findTestFiles } from "../runner/selection.ts";
import { makeScratch } from "../support/scratch.ts";
import { coverageFolder, measureCoverage } from "./coverage.ts";
import { auditedFiles, type Guard, guardsOf } from "./guards.ts";
import { readReasons } from "./reasons.ts";
import { Runner, shareOut } from "./runner.ts";
import { findNoticingTest, testsFor } from "./try-mutant.ts";
import { findNeededByTypes } from "./type-check.ts";

const usage = `npm run test:mutation                  every guard in the files of the auditor's list
npm run test:mutation -- PLACE...      only those in a folder, in a file, or at FILE:LINE
--tests PATH     tries only the test files whose path begins so; may be repeated
--max-tests N    tries at most N tests on a guard
--no-types       leaves out the type checker, which takes longest for a few guards
--workers N      test processes at once; 4 by default
--fresh          forgets which tests set off which guards; do this when the source has changed much`;

type Verdict = "test" | "types" | "reason" | "SURVIVED";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    tests: { type: "string", multiple: true, default: ["test/"] },
    "max-tests": { type: "string", default: "Infinity" },
    workers: { type: "string", default: "4" },
    "no-types": { type: "boolean" },
    fresh: { type: "boolean" },
    help: { type: "boolean" },
  },
});

function refuse(message: string): never {
  process.stderr.write(`${message}\n\n${usage}\n`);
  process.exit(2);
}

if (values.help) {
  print(usage);
  process.exit(0);
}
const isAt = (place: string, { file, line }: Guard): boolean =>
  [file, `${file}:${line}`].includes(place) || file.startsWith(join(place, "/"));
const all = guardsOf(auditedFiles());
for (const place of positionals)
  if (!all.some((guard) => isAt(place, guard))) refuse(`The auditor's list has no guard at ${place}.`);
const guards = all.filter((guard) => positionals.length === 0 || positionals.some((place) => isAt(place, guard)));
const testFiles = findTestFiles().filter((file) => values.tests.some((path) => file.startsWith(path)));
if (testFiles.length === 0) refuse(`There is no test file at ${values.tests.join(" ")}.`);
const [maxTests, workers] = [Number(values["max-tests"]), Number(values.workers)];
if (!(maxTests >= 0 && workers >= 1)) refuse("--max-tests and --workers take a number.");
if (values.fresh) rmSync(coverageFolder, { recursive: true, force: true });

const scratch = makeScratch();
const env = { ...process.env, TMPDIR: scratch, NODE_COMPILE_CACHE: resolve("node_modules/.cache/compile") };
const runners = Array.from({ length: workers }, () => new Runner(auditedFiles(), env));
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit(130));
process.on("exit", () => {
  for (const runner of runners) runner.stop();
  rmSync(scratch, { recursive: true, force: true, maxRetries: 3 });
});

const counts: Record<Verdict, number> = { test: 0, types: 0, reason: 0, SURVIVED: 0 };
function report(verdict: Verdict, guard: Guard, detail: string): void {
  counts[verdict] += 1;
  const name = guard.id.slice(guard.file.length + 1);
  print(`${verdict.padEnd(8)} ${guard.file}:${guard.line} ${name}  => ${guard.disabled}; ${detail}`);
}

const coverage = await measureCoverage(testFiles, runners);
const reasons = readReasons();
const neededByTypes = findNeededByTypes(values["no-types"] ? [] : guards, mkdtempSync(join(scratch, "types-")));
await shareOut(guards, runners, async (guard, runner) => {
  const reason = reasons.get(guard.id);
  if (neededByTypes.has(guard)) return report("types", guard, "it does not compile");
  if (reason !== undefined) return report("reason", guard, reason);
  const tests = testsFor(guard, coverage);
  const tried = tests.slice(0, maxTests);
  const noticing = await findNoticingTest(guard, tried, runner);
  if (noticing !== null) return report("test", guard, `${noticing.file}: ${noticing.test}`);
  const detail = `${tried.length} of the ${tests.length} tests that set it off were tried`;
  report("SURVIVED", guard, tests.length === 0 ? "no test sets it off" : detail);
});
print(
  `\n${guards.length} guards: ${counts.test} noticed by a test, ${counts.types} by the type checker, ` +
    `${counts.reason} with a reason why not, ${counts.SURVIVED} survived; ${process.uptime().toFixed(0)} s`,
);
process.exit(counts.SURVIVED === 0 ? 0 : 1);
