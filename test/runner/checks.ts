// The checks that run beside the tests: types, and lint with format.
import { spawnSync } from "node:child_process";
import { typeCheckFlags } from "../../deploy/up-to-date.ts";
import { formatCount } from "./format.ts";

/** To lint every file costs a fifth of `npm test`, and finds nothing new in a file that main has passed with. */
export type CheckKind = "types" | "lint" | "lint-changed";

export interface Check {
  readonly name: string;
  /** A program of node_modules/.bin with its arguments. Empty if there is nothing to check. */
  readonly command: readonly string[];
}

const lintAll: Check = { name: "lint", command: ["biome", "check", "."] };

/** A change in one of these can fail any file. */
const linterFiles = ["biome.json", "biome.exemptions.jsonc", "package-lock.json"];

/** The linter reads none of these, and would scan the project for types before it says so. */
const unlinted = /\.(md|json|ya?ml|png|gif|svg)$/;

/** More would be a very long command line, and save little. */
const maxNamedFiles = 1_000;

export function planCheck(kind: CheckKind, directory = "."): Check {
  switch (kind) {
    case "types":
      return { name: "types", command: ["tsc", ...typeCheckFlags] };
    case "lint":
      return lintAll;
    case "lint-changed":
      return planChangedLint(directory);
  }
}

function planChangedLint(directory: string): Check {
  const changed = findChangedFiles(directory);
  if (changed === null || changed.length > maxNamedFiles) return lintAll;
  if (changed.some((file) => linterFiles.includes(file))) return lintAll;

  const paths = changed.filter((file) => !unlinted.test(file)).map((file) => `./${file}`);
  const name = `lint of ${formatCount(paths.length, "file")} changed since main`;
  if (paths.length === 0) return { name, command: [] };
  return { name, command: ["biome", "check", "--no-errors-on-unmatched", "--files-ignore-unknown=true", ...paths] };
}

/** Committed or not. Null where Git can't tell, as in an archive or a shallow clone. */
function findChangedFiles(directory: string): readonly string[] | null {
  const git = (...args: readonly string[]): string | null => {
    const { status, stdout } = spawnSync("git", args, { cwd: directory, encoding: "utf8" });
    return status === 0 ? stdout : null;
  };

  const base = git("merge-base", "HEAD", "origin/main") ?? git("merge-base", "HEAD", "main");
  if (base === null) return null;

  const tracked = git("diff", "--name-only", "--relative", "--diff-filter=d", "-z", base.trim(), "--");
  const untracked = git("ls-files", "--others", "--exclude-standard", "-z");
  if (tracked === null || untracked === null) return null;
  return `${tracked}${untracked}`.split("\0").filter((file) => file !== "");
}
