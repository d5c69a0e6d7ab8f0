// Disables one guard, and runs the tests that set it off until one of them fails.
import type { CoveringTest } from "./coverage.ts";
import type { Guard } from "./guards.ts";
import type { Runner } from "./runner.ts";

/** Those that do least come first, and one of each file before a second of any: neighbours tend to miss the same things. */
export function testsFor(guard: Guard, coverage: readonly CoveringTest[]): readonly CoveringTest[] {
  const firing = coverage.filter(({ fired }) => fired.includes(guard.id)).toSorted((a, b) => a.costMs - b.costMs);
  return [...Map.groupBy(firing, ({ file }) => file).values()]
    .flatMap((ofFile) => ofFile.map((test, rank) => ({ test, weight: (test.costMs + 100) * (rank + 1) })))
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
    if (control?.error === null) return candidate;
  }
  return null;
}
