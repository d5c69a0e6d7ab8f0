// Finds the guards without which the program does not compile. `npm test` checks the types, so it notices their removal.
import { spawnSync } from "node:child_process";
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { type Guard, wrapGuards } from "./guards.ts";

/** Only these count. A condition such as `person?.active !== true` narrows a type too, but says more, and needs a test. */
const onlyNarrows =
  /: !?(?:isRefusal\([\w.]+\)|[\w.#]+ [!=]== (?:null|undefined)|[\w.]+\.kind [!=]== "[\w-]+")(?: #\d+)?$/;

/** Works on a copy in `scratch`. Functions state their return types, so one check tries a guard of each function. */
export function findNeededByTypes(guards: readonly Guard[], scratch: string): ReadonlySet<Guard> {
  const candidates = guards.filter(({ id }) => onlyNarrows.test(id));
  if (candidates.length === 0) return new Set();
  const files = [...new Set(candidates.map(({ file }) => file))];
  const { include } = JSON.parse(readFileSync("tsconfig.json", "utf8")) as { readonly include: readonly string[] };
  for (const path of [...include, "package.json", "tsconfig.json"])
    cpSync(path, join(scratch, path), { recursive: true });
  symlinkSync(resolve("node_modules"), join(scratch, "node_modules"));
  const [problem] = compile([], files, scratch);
  if (problem !== undefined) throw new Error(`${problem.file}:${problem.line} does not compile with all its guards.`);
  const byFunction = [...Map.groupBy(candidates, ({ file, within }) => `${file}:${within.first}`).values()];
  const rounds = Array.from({ length: Math.max(...byFunction.map(({ length }) => length)) }, (_, index) =>
    byFunction.flatMap((ofFunction) => ofFunction[index] ?? []),
  );
  return new Set(
    rounds.flatMap((round) => {
      const errors = compile(round, files, scratch);
      return round.filter(({ file, within }) =>
        errors.some((error) => error.file === file && error.line >= within.first && error.line <= within.last),
      );
    }),
  );
}

/** The places of the type errors. */
function compile(
  disabled: readonly Guard[],
  files: readonly string[],
  scratch: string,
): readonly { readonly file: string; readonly line: number }[] {
  for (const file of files) {
    const own = disabled.filter((guard) => guard.file === file);
    const text = wrapGuards(readFileSync(file, "utf8"), own, (guard) => [
      "((",
      guard.disabled === true ? ") || Boolean(1))" : ") && Boolean(0))",
    ]);
    writeFileSync(join(scratch, file), text);
  }
  const flags = ["--incremental", "--tsBuildInfoFile", "types.tsbuildinfo"];
  const { stdout, error } = spawnSync(resolve("node_modules/.bin/tsc"), flags, { cwd: scratch, encoding: "utf8" });
  if (error !== undefined) throw error;
  return [...stdout.matchAll(/^(\S+)\((\d+),\d+\): error/gm)].map(([, file = "", line]) => ({
    file,
    line: Number(line),
  }));
}
