// Finds the guards that an earlier commit did not have, such as those of a new release.
import { execFileSync } from "node:child_process";
import { findGuards, type Guard } from "./guards.ts";

/** A guard also counts as new if its condition, its function's name or its file has changed. Throws if Git fails. */
export function guardsSince(commit: string, guards: readonly Guard[], root = "."): readonly Guard[] {
  const git = (...args: string[]): string =>
    execFileSync("git", ["-C", root, ...args], {
      encoding: "utf8",
      stdio: "pipe",
      maxBuffer: Number.POSITIVE_INFINITY,
    });

  const existed = new Set(git("ls-tree", "-r", "--name-only", commit, "--", "src").split("\n"));
  const files = [...new Set(guards.map(({ file }) => file))].filter((file) => existed.has(file));
  const earlier = files.flatMap((file) => findGuards(file, git("show", `${commit}:${file}`)));

  const earlierIds = new Set(earlier.map(({ id }) => id));
  return guards.filter(({ id }) => !earlierIds.has(id));
}
