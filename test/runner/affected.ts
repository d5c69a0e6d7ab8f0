// The rule by which CI leaves out a slow tier that no changed file can affect.
// As a program it prints those tiers, one a line. CI_BASE names the commit to compare with, which must have passed CI.
import { execFileSync } from "node:child_process";
import { tiers } from "./tiers.ts";

/** `npm test` and `npm run test:full` always run. */
export const slowTiers: readonly string[] = [...Object.keys(tiers), "faults", "bench"];

/** The pages that slow tiers read, such as for commands that they try. A test holds this list to their code. */
const pagesReadBy: Readonly<Record<string, readonly string[]>> = {
  "README.md": ["browser"],
  "demo/README.md": ["browser"],
  "docs/operate/helm-chart.md": ["real"],
  "docs/integrations/operator-kit.md": ["systems"],
  "docs/policy/policy-examples.md": ["real"],
  "docs/operate/alerts.md": ["faults"],
};

export const listedPages: readonly string[] = Object.keys(pagesReadBy);

/** A file that no line here names affects every tier. */
export function tiersAffectedBy(file: string): readonly string[] {
  const readers = pagesReadBy[file];
  if (readers !== undefined) return readers;
  if (/^(?:docs\/.*\.(?:md|png|svg)|[^/]+\.md)$/.test(file)) return [];
  // Nothing imports a test file.
  const ending = /^test\/.*\.(\w+)\.ts$/.exec(file)?.[1] ?? "";
  if (ending === "test") return [];
  if (slowTiers.includes(ending)) return [ending];
  // Tests import bench/support/ too.
  if (/^bench\/(?!support\/).*\.ts$/.test(file)) return ["bench"];
  return slowTiers;
}

/** None where the changes are unknown, and none where nothing changed: that is a run for its own sake. */
export function unaffectedTiers(changed: readonly string[] | null): readonly string[] {
  if (changed === null || changed.length === 0) return [];
  const affected = new Set(changed.flatMap(tiersAffectedBy));
  return slowTiers.filter((tier) => !affected.has(tier));
}

/** Includes what is not committed, and both names of a moved file. Null unless `base` is an ancestor of HEAD. */
export function findChangedFiles(base: string | undefined, cwd: string): readonly string[] | null {
  if (base === undefined || base === "" || base.startsWith("-")) return null;
  const git = (...args: readonly string[]): readonly string[] =>
    execFileSync("git", args, { cwd, encoding: "utf8", stdio: "pipe" }).split("\0").filter(Boolean);
  try {
    git("merge-base", "--is-ancestor", base, "HEAD");
    return [
      ...git("diff", "--name-only", "--no-renames", "-z", base, "--"),
      ...git("ls-files", "--others", "--exclude-standard", "-z"),
    ];
  } catch {
    return null;
  }
}

if (import.meta.main)
  for (const tier of unaffectedTiers(findChangedFiles(process.env.CI_BASE, "."))) process.stdout.write(`${tier}\n`);
