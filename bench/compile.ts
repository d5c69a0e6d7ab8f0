// Compiles the benchmarked processes and builds the published package, so that type stripping is not measured.
import { execFile } from "node:child_process";
import { copyFileSync, globSync, statSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { bundle, workers } from "../deploy/bundle.ts";

const root = join(import.meta.dirname, "..");

/** Where the compiled tree is; types are checked elsewhere. Throws with the compiler's words. */
export async function compileBench(): Promise<string> {
  const tsc = join(root, "node_modules", "typescript", "bin", "tsc");
  await promisify(execFile)(process.execPath, [tsc, "-p", join(root, "bench", "tsconfig.json"), "--noCheck"]);
  const tree = join(root, ".countersign", "bench");
  copyFileSync(join(root, "package.json"), join(tree, "package.json"));
  return tree;
}

/** Where the measured bot is as the published package has it: `src/bot.js`, with everything that it needs. */
export async function packageBot(): Promise<string> {
  const tree = join(root, ".countersign", "package");
  if (isUpToDate(".countersign/package/package.json")) return tree;
  await bundle([{ in: "bench/support/bot.ts", out: "src/bot" }, ...workers], tree);
  copyFileSync(join(root, "package.json"), join(tree, "package.json"));
  return tree;
}

/** The `countersign` program as the package has it. `npm ci` builds one, which is taken unless a source is newer. */
export async function builtProgram(): Promise<string> {
  if (isUpToDate("dist/src/cli.js")) return join(root, "dist", "src", "cli.js");
  const tree = join(root, ".countersign", "program");
  await bundle([{ in: "src/cli.ts", out: "src/cli" }, ...workers], join(tree, "dist"));
  copyFileSync(join(root, "package.json"), join(tree, "package.json"));
  return join(tree, "dist", "src", "cli.js");
}

/** A bundle takes most of a minute, and several benchmarks need the same one. */
function isUpToDate(built: string): boolean {
  const changedAt = (file: string) => statSync(join(root, file), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const builtAt = changedAt(built);
  const sources = globSync(["{src,demo,deploy,bench/support}/**/*.ts", "package-lock.json"], { cwd: root });
  return sources.every((file) => changedAt(file) < builtAt);
}
