// Disables one guard, and runs the tests that set it off until one of them fails.
import { hash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { type CoveringTest, coverageFolder } from "./coverage.ts";
import type { Guard } from "./guards.ts";
import type { Runner } from "./runner.ts";

/** Holds the name of the test that noticed the guard last time. */
const lastTestFile = ({ id }: Guard): string => `${coverageFolder}/${hash("sha256", id)}`;

const nameOf = ({ file, test }: CoveringTest): string => `${file}: ${test}`;

/** The last to notice it comes first, then the cheapest. A file's further tests rank lower: they tend to miss the same things. */
export function testsFor(guard: Guard, coverage: readonly CoveringTest[]): readonly CoveringTest[] {
  const firing = coverage.filter(({ fired }) => fired.includes(guard.id)).toSorted((a, b) => a.costMs - b.costMs);
  const last = existsSync(lastTestFile(guard)) ? readFileSync(lastTestFile(guard), "utf8") : null;
  return [...Map.groupBy(firing, ({ file }) => file).values()]
    .flatMap((ofFile) =>
      ofFile.map((test, rank) => ({ test, weight: nameOf(test) === last ? 0 : (test.costMs + 100) * (rank + 1) })),
    )
    .toSorted((a, b) => a.weight - b.weight)
    .map(({ test }) => test);
}

/** The first test that fails without the guard, passes with it, and fails without it again: once may be chance. */
export async function findNoticingTest(
  guard: Guard,
  tests: readonly CoveringTest[],
  runner: Runner,
): Promise<CoveringTest | null> {
  for (const candidate of tests) {
    const job = { file: candidate.file, test: candidate.test, timeoutMs: 10_000 + 3 * candidate.ms };
    const failsWithout = async (): Promise<boolean> => {
      const [run] = await runner.run({ ...job, mutant: guard.id });
      // No answer: the process died or hung. A test that never met the guard has failed for another reason.
      return run === undefined || (run.error !== null && run.fired.includes(guard.id));
    };
    const passesWith = async (): Promise<boolean> => (await runner.run(job))[0]?.error === null;
    if (!((await failsWithout()) && (await passesWith()) && (await failsWithout()))) continue;
    writeFileSync(lastTestFile(guard), nameOf(candidate));
    return candidate;
  }
  return null;
}
