// Tells whether a failed file leaves a guarantee in doubt. It then gets no second try: the race may be the product's.
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { findGuaranteeNames } from "../docs/guarantees.ts";
import type { ReportLine } from "./reporter.ts";

const relativeImport = /(?:from |import |import\()"(\.[^"]+\.ts)"/g;

/** The reason against a second try of `file`, or null. `report` is that of the process that ran it. */
export function checkGuarantees(file: string, report: readonly ReportLine[]): string | null {
  if (file.startsWith("test/guarantees/")) return `${file} tests guarantees`;

  const lines = report.filter((line) => "file" in line && line.file === file);
  const failures = lines.filter((line) => line.kind === "failure");
  if (failures.some(({ title }) => title.includes("Guarantee ("))) return `a test of a guarantee failed in ${file}`;

  const hasEnded = lines.some((line) => line.kind === "file-end");
  const hasOnlyThrown = failures.length > 0 && failures.every(({ isThrownByTest }) => isThrownByTest);
  if (!hasEnded || !hasOnlyThrown) return `${file} did not run to its end, so a test of a guarantee may not have run`;

  // A test that fails does not start its remaining subtests, and the report has no trace of them.
  const passed = lines.filter((line) => line.kind === "guarantee");
  const missing = findGuaranteesOf(file).find((start) => !passed.some(({ name }) => name.startsWith(start)));
  return missing === undefined ? null : `"${missing}" did not run in ${file}`;
}

/** Also those of the modules in test/ that it imports, since contracts define tests for several files. */
function findGuaranteesOf(file: string): readonly string[] {
  const modules = new Set([file]);
  const names: string[] = [];
  for (const module of modules) {
    const source = readFileSync(module, "utf8");
    names.push(...findGuaranteeNames(source));
    for (const [, specifier = ""] of source.matchAll(relativeImport)) {
      const path = join(dirname(module), specifier);
      if (path.startsWith("test/") && existsSync(path)) modules.add(path);
    }
  }
  return names;
}
