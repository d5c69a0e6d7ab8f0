// Turns the arguments of `npm test` into what is to be run.
import { existsSync, statSync } from "node:fs";
import { relative } from "node:path";
import { parseArgs } from "node:util";
import { formatCount } from "./format.ts";
import { findMissingPaths, findTestFiles, isQuick } from "./selection.ts";

export interface Plan {
  readonly files: readonly string[];
  /** Whether types and lint are checked. */
  readonly hasChecks: boolean;
  readonly showsCosts: boolean;
  /** Says what is left out; empty if nothing is. */
  readonly note: string;
}

export const usage = `npm test                            types, lint, the fast test files and the main scenarios
npm test -- PATH...                 only these test files, or all those in these folders
npm run test:full                   types, lint and all test files
npm run test:full -- --skip-quick   only what npm test leaves out
--costs                             also lists the CPU seconds of each file
TEST_RETRY=1 npm test               runs a failed file once more, as CI does`;

/** Throws a sentence for the user on a wrong argument or a stale list. */
export function planRun(args: readonly string[]): Plan {
  const flag = { type: "boolean", default: false } as const;
  const options = { full: flag, "skip-quick": flag, costs: flag };
  const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true });
  const showsCosts = values.costs;
  if (positionals.length > 0)
    return { files: [...new Set(positionals.flatMap(filesAt))], hasChecks: false, showsCosts, note: "" };
  const missing = findMissingPaths();
  if (missing.length > 0)
    throw new Error(`These paths do not exist: ${missing.join(" ")}. Correct the lists in test/runner/.`);
  const all = findTestFiles();
  const quick = all.filter(isQuick);
  const slow = all.filter((file) => !isQuick(file));
  if (values["skip-quick"]) {
    const note = `Types, lint and ${formatCount(quick.length, "file")} were left to npm test.`;
    return { files: slow, hasChecks: false, showsCosts, note };
  }
  if (values.full) return { files: all, hasChecks: true, showsCosts, note: "" };
  const note = `${formatCount(slow.length, "slower file")} were left to npm run test:full.`;
  return { files: quick, hasChecks: true, showsCosts, note };
}

function filesAt(argument: string): readonly string[] {
  if (!existsSync(argument)) throw new Error(`There is no file ${argument}.`);
  const path = relative(".", argument);
  const isFolder = statSync(argument).isDirectory();
  const files = isFolder ? findTestFiles().filter((file) => file.startsWith(`${path}/`)) : [path];
  if (files.length > 0 && files.every((file) => file.endsWith(".test.ts"))) return files;
  throw new Error(
    `${argument} ${isFolder ? "holds" : "is"} no *.test.ts file. Tiers take their own: npm run test:real -- FILE`,
  );
}
