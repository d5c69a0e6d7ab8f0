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

/** The first test that fails without the guard, and then passes with it. */
export async function findNoticingTest(
  guard: Guard,
  tests: readonly CoveringTest[],
  runner: Runner,
): Promise<CoveringTest | null> {
  for (const candidate of tests) {
    const job = { file: candidate.file, test: candidate.test, timeoutMs: 10_000 + 3 * candidate.ms };
    const [without] = await runner.run({ ...job, mutant: guard.id });
    // A test that never met the guard has failed for another reason.
    if (without !== undefined && (without.error === null || !without.fired.includes(guard.id))) continue;
    const [control] = await runner.run(job);
    if (control?.error !== null) continue;
    writeFileSync(lastTestFile(guard), nameOf(candidate));
    return candidate;
  }
  return null;
}
