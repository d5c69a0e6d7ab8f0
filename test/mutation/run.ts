// The program behind `npm run test:mutation`: disables each guard of the auditor's list in turn, and looks for a test that fails.
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { readArguments } from "../runner/arguments.ts";
import { formatCount, print } from "../runner/format.ts";
import { compileCache } from "../runner/node-settings.ts";
import { makeScratch } from "../support/scratch.ts";
import { coverageFolder, measureCoverage } from "./coverage.ts";
import { auditedFiles, type Guard } from "./guards.ts";
import { planMutation, usage } from "./plan.ts";
import { Runner, shareOut } from "./runner.ts";
import { findNoticingTest, testsFor } from "./try-mutant.ts";
import { findNeededByTypes } from "./type-check.ts";

type Verdict = "test" | "types" | "reason" | "SURVIVED";

/** A guard with a reason gets a few tries too, which show many a wrong reason. */
const maxTestsWithReason = 3;

const plan = readArguments(planMutation, usage);
const { all, guards, reasons, testFiles, maxTests, workers } = plan;
if (plan.isFresh) rmSync(coverageFolder, { recursive: true, force: true });

const scratch = makeScratch();
const env = { ...process.env, TMPDIR: scratch, ...compileCache };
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

const coverage = await measureCoverage(testFiles, runners, { all, wanted: guards });
const neededByTypes = findNeededByTypes(plan.checksTypes ? guards : [], mkdtempSync(join(scratch, "types-")));
await shareOut(guards, runners, async (guard, runner) => {
  const reason = reasons.get(guard.id);
  if (neededByTypes.has(guard)) return report("types", guard, "it does not compile");
  const tests = testsFor(guard, coverage);
  const tried = tests.slice(0, reason === undefined ? maxTests : maxTestsWithReason);
  const noticing = await findNoticingTest(guard, tried, runner);
  const advice = reason === undefined ? "" : ". Remove its reason";
  if (noticing !== null) return report("test", guard, `${noticing.file}: ${noticing.test}${advice}`);
  if (reason !== undefined) return report("reason", guard, reason);
  const detail = `${tried.length} of the ${tests.length} tests that set it off were tried`;
  report("SURVIVED", guard, tests.length === 0 ? "no test sets it off" : detail);
});
print(
  `\n${formatCount(guards.length, "guard")}: ${counts.test} noticed by a test, ${counts.types} by the type checker, ` +
    `${counts.reason} with a reason why not, ${counts.SURVIVED} survived; ${process.uptime().toFixed(0)} s`,
);
process.exit(counts.SURVIVED === 0 ? 0 : 1);
