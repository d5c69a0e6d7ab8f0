// Refuses a release whose saved benchmark figures are from before the last release or from a quick run, or miss a bound.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { attempt, repository } from "./program.ts";

/** By benchmark. */
type Runs = Readonly<Record<string, { readonly commit: string | null; readonly quick: boolean }>>;

interface Saved {
  readonly runs: Runs;
  readonly figures: readonly { readonly name: string; readonly met: boolean; readonly decides?: boolean }[];
}

/** Imports nothing of bench/, since a build would then check its types and those of test/. */
export function readSaved(): Saved {
  const read = (file: string): Saved => JSON.parse(readFileSync(join(repository, "bench", file), "utf8"));
  const [results, soak] = [read("results.json"), read("soak.json")];
  return { runs: { ...results.runs, ...soak.runs }, figures: [...results.figures, ...soak.figures] };
}

/** Returns the reason, or null. */
export function checkBounds({ runs, figures }: Saved): string | null {
  const quick = Object.keys(runs).filter((name) => runs[name]?.quick);
  if (quick.length > 0) return `These benchmarks were saved with --quick. Run them without it: ${quick.join(", ")}.`;
  const missed = figures.filter(({ decides, met }) => decides && !met).map(({ name }) => name);
  return missed.length === 0 ? null : `These saved figures miss their bounds: ${missed.join(", ")}.`;
}

/** Returns the reason, or null. Throws if Git fails. */
export function checkFigures(tag: string, runs: Runs, root = repository): string | null {
  if (git(root, ["rev-parse", "--is-shallow-repository"]).includes("true"))
    return "A shallow clone does not show how old the benchmark figures are. Run: git fetch --unshallow --tags";
  for (const release of earlierReleases(root, tag)) {
    const since = git(root, ["rev-list", "--ancestry-path", `${release}..HEAD`]);
    // A commit may end in `-dirty-` and a hash: saving one benchmark's figures changes the checkout for the next.
    const stale = Object.keys(runs).filter((name) => !since.some((commit) => runs[name]?.commit?.startsWith(commit)));
    if (stale.length > 0)
      return [
        `These benchmarks have no figures from a commit after the release ${release} and up to ${tag}: ${stale.join(", ")}.`,
        "Run this on a quiet machine, and commit the results: npm run bench && npm run bench -- --soak && node bench/quote.ts",
      ].join("\n");
  }
  return null;
}

/** A release is known by its tag, or by what the tests keep of it. */
function earlierReleases(root: string, tag: string): readonly string[] {
  const tags = git(root, ["tag", "--list", "v[0-9]*", "--merged", "HEAD", "--sort=-version:refname"]);
  const recorded = globSync("test/released/*/commit.txt", { cwd: root });
  return [
    ...tags.filter((other) => other !== tag),
    ...recorded.map((file) => readFileSync(join(root, file), "utf8").trim()),
  ];
}

function git(root: string, args: readonly string[]): readonly string[] {
  const { isOk, stdout, stderr } = attempt("git", ["-C", root, ...args]);
  if (!isOk) throw new Error(`The age of the benchmark figures is unknown: git ${args[0]} failed. ${stderr.trim()}`);
  return stdout.split("\n").filter((line) => line !== "");
}
