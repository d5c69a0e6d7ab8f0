// Turns the arguments of `npm run test:mutation` into the guards to disable and the tests to try.
import { join, relative } from "node:path";
import { parseArgs } from "node:util";
import { findTestFiles } from "../runner/selection.ts";
import { auditedFiles, type Guard, guardsOf } from "./guards.ts";
import { readReasons } from "./reasons.ts";
import { guardsSince } from "./since.ts";

export const usage = `npm run test:mutation                  every guard in the files of the auditor's list
npm run test:mutation -- PLACE...      only those in a folder, in a file, or at FILE:LINE
--since COMMIT   only those that are new or changed since that commit
--slice K/N      only the Kth of N equal parts of those guards
--tests PATH     tries only the test files whose path begins so; may be repeated
--max-tests N    tries at most N tests on a guard
--no-types       leaves out the type checker, which takes longest for a few guards
--workers N      test processes at once; 4 by default
--fresh          forgets which tests set off which guards, as after a change in test/support/`;

const options = {
  since: { type: "string" },
  slice: { type: "string", default: "1/1" },
  tests: { type: "string", multiple: true },
  "max-tests": { type: "string", default: "Infinity" },
  workers: { type: "string", default: "4" },
  "no-types": { type: "boolean", default: false },
  fresh: { type: "boolean", default: false },
} as const;

export interface MutationPlan {
  readonly all: readonly Guard[];
  readonly guards: readonly Guard[];
  readonly reasons: ReadonlyMap<string, string>;
  readonly testFiles: readonly string[];
  readonly maxTests: number;
  readonly workers: number;
  readonly checksTypes: boolean;
  readonly isFresh: boolean;
}

/** Throws a sentence for the user on a wrong argument or a stale reason. */
export function planMutation(args: readonly string[]): MutationPlan {
  const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true });
  const all = guardsOf(auditedFiles());
  const chosen = positionals.length === 0 ? all : [...new Set(positionals.flatMap((place) => guardsAt(place, all)))];
  const recent = values.since === undefined ? chosen : guardsSince(values.since, chosen);
  if (recent.length === 0) throw new Error(`No guard is new since ${values.since}.`);
  const guards = takeSlice(recent, values.slice);
  const paths = values.tests ?? ["test/"];
  const testFiles = findTestFiles().filter((file) => paths.some((path) => file.startsWith(relative(".", path))));
  if (testFiles.length === 0) throw new Error(`There is no test file at ${paths.join(" ")}.`);
  const maxTests = Number(values["max-tests"]);
  const workers = Number(values.workers);
  if (!(maxTests >= 1 && workers >= 1)) throw new Error("--max-tests and --workers take a number of 1 or more.");
  const reasons = readReasons();
  const stale = [...reasons.keys()].find((id) => !all.some((guard) => guard.id === id));
  if (stale !== undefined)
    throw new Error(`There is no guard "${stale}". Reword or remove it in test/mutation/reasons/.`);
  return {
    all,
    guards,
    reasons,
    testFiles,
    maxTests,
    workers,
    checksTypes: !values["no-types"],
    isFresh: values.fresh,
  };
}

export function takeSlice<T>(all: readonly T[], slice: string): readonly T[] {
  const [, part = 0, parts = 0] = /^(\d+)\/(\d+)$/.exec(slice)?.map(Number) ?? [];
  if (part < 1 || part > parts) throw new Error("--slice takes K/N with K from 1 to N, such as 3/7.");
  const end = (index: number) => Math.floor((all.length * index) / parts);
  return all.slice(end(part - 1), end(part));
}

function guardsAt(place: string, all: readonly Guard[]): readonly Guard[] {
  const [path = "", line] = relative(".", place).split(":");
  const inside = all.filter(({ file }) => file === path || file.startsWith(join(path, "/")));
  if (inside.length === 0)
    throw new Error(`The auditor's list in docs/security/trusted-code.md has no guard in ${path}.`);
  const found = inside.filter((guard) => line === undefined || guard.line === Number(line));
  if (found.length > 0) return found;
  throw new Error(
    `The guards of ${path} are in the lines ${[...new Set(inside.map((guard) => guard.line))].join(", ")}.`,
  );
}
