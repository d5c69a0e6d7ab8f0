// Turns the arguments of `npm test` into what is to be run.
import { existsSync, statSync } from "node:fs";
import { relative } from "node:path";
import { parseArgs } from "node:util";
import type { CheckKind } from "./checks.ts";
import { formatCount } from "./format.ts";
import { findMissingPaths, findTestFiles, isQuick } from "./selection.ts";
import { filesOfShard, parseShard, takeShard } from "./shard.ts";

interface Selection {
  readonly files: readonly string[];
  readonly checks: readonly CheckKind[];
  /** Says what is left out; empty if nothing is. */
  readonly note: string;
}

export interface Plan extends Selection {
  readonly showsCosts: boolean;
}

export const usage = `npm test                            types, lint of the changed files, the fast test files and the main scenarios
npm test -- PATH...                 only these test files, or all those in these folders
npm run test:full                   types, lint and all test files
npm run test:full -- --skip-quick   only the test files that npm test leaves out
--shard I/N                         only the Ith of N parts, such as 2/4; together they run everything once
--costs                             also lists the CPU seconds of each file
TEST_RETRY=1 npm test               runs a failed file once more, as CI does`;

/** Throws a sentence for the user on a wrong argument or a stale list. */
export function planRun(args: readonly string[]): Plan {
  const flag = { type: "boolean", default: false } as const;
  const options = { full: flag, "skip-quick": flag, costs: flag, shard: { type: "string" } } as const;
  const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true });
  const shard = parseShard(values.shard);

  const whole = positionals.length > 0 ? selectNamed(positionals) : selectListed(values);
  const files = filesOfShard(whole.files, shard);

  let { note } = whole;
  if (shard.count > 1)
    note = `Shard ${values.shard} has ${files.length} of ${whole.files.length} files. ${note}`.trim();
  return { files, checks: takeShard(whole.checks, shard), note, showsCosts: values.costs };
}

function selectNamed(paths: readonly string[]): Selection {
  return { files: [...new Set(paths.flatMap(filesAt))], checks: [], note: "" };
}

function selectListed(flags: Readonly<Record<"full" | "skip-quick", boolean>>): Selection {
  const missing = findMissingPaths();
  if (missing.length > 0)
    throw new Error(`These paths do not exist: ${missing.join(" ")}. Correct the lists in test/runner/.`);

  const all = findTestFiles();
  const quick = all.filter(isQuick);
  const slow = all.filter((file) => !isQuick(file));

  if (flags["skip-quick"]) {
    const note = `Types, lint and ${formatCount(quick.length, "file")} were left to npm test.`;
    return { files: slow, checks: [], note };
  }
  if (flags.full) return { files: all, checks: ["types", "lint"], note: "" };

  const note = `${formatCount(slow.length, "slower file")} were left to npm run test:full.`;
  return { files: quick, checks: ["types", "lint-changed"], note };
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
