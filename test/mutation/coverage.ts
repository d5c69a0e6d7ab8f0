// Finds out which tests set off which guards, by one run of each test file, and keeps that until it or the guards change.
import { hash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { formatCount, print } from "../runner/format.ts";
import type { Guard } from "./guards.ts";
import { type Runner, shareOut } from "./runner.ts";
import type { TestRun } from "./tracked-test.ts";

export interface CoveringTest extends TestRun {
  readonly file: string;
  /** With the loading and the hooks of its file, which a run of this test alone pays too. */
  readonly costMs: number;
}

interface FileCoverage {
  readonly hash: string;
  /** By source file, the hash of its guards at that time. */
  readonly guards: Readonly<Record<string, string>>;
  readonly setUpMs: number;
  readonly runs: readonly TestRun[];
}

/** An outdated entry can hide a test that would notice a mutant. It can't make one count as noticed. */
export const coverageFolder = "node_modules/.cache/mutation";

export async function measureCoverage(
  files: readonly string[],
  runners: readonly Runner[],
  { all, wanted }: { readonly all: readonly Guard[]; readonly wanted: readonly Guard[] },
): Promise<readonly CoveringTest[]> {
  const guards = Object.fromEntries(
    [...Map.groupBy(all, ({ file }) => file)].map(([file, own]) => [
      file,
      hash("sha256", own.map(({ id }) => id).join()),
    ]),
  );
  const missing = files.filter((file) => {
    const known = readCoverage(file)?.guards;
    return wanted.some((guard) => known?.[guard.file] !== guards[guard.file]);
  });
  if (missing.length > 0)
    print(`Running ${formatCount(missing.length, "test file")}, to see which guards each test sets off.`);
  await shareOut(missing, runners, async (file, runner) => {
    const began = performance.now();
    const runs = await runner.run({ file });
    const setUpMs = Math.max(
      0,
      runs.reduce((left, { ms }) => left - ms, performance.now() - began),
    );
    for (const { test, error } of runs) if (error !== null) print(`Fails with all guards: ${file}: ${test}\n${error}`);
    if (runs.length === 0) print(`No test ran: ${file}`);
    mkdirSync(dirname(pathOf(file)), { recursive: true });
    writeFileSync(pathOf(file), JSON.stringify({ hash: hashOf(file), guards, setUpMs, runs } satisfies FileCoverage));
  });
  return files.flatMap((file) => {
    const { runs = [], setUpMs = 0 } = readCoverage(file) ?? {};
    return runs.filter(({ error }) => error === null).map((run) => ({ ...run, file, costMs: run.ms + setUpMs }));
  });
}

const pathOf = (file: string): string => `${coverageFolder}/${file}.json`;

const hashOf = (file: string): string => hash("sha256", readFileSync(file));

function readCoverage(file: string): FileCoverage | null {
  if (!existsSync(pathOf(file))) return null;
  const kept = JSON.parse(readFileSync(pathOf(file), "utf8")) as FileCoverage;
  return kept.hash === hashOf(file) ? kept : null;
}
