// Compiles the benchmarked processes and builds the built package, so that type stripping is not measured.
import { execFile } from "node:child_process";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { build } from "../deploy/build.ts";
import { bundle, workers } from "../deploy/bundle.ts";
import { isUpToDate, lastBuilt } from "../deploy/up-to-date.ts";

const root = join(import.meta.dirname, "..");

/** Where the compiled tree is; types are checked elsewhere. Throws with the compiler's words. */
export async function compileBench(): Promise<string> {
  const tsc = join(root, "node_modules", "typescript", "bin", "tsc");
  await promisify(execFile)(process.execPath, [tsc, "-p", join(root, "bench", "tsconfig.json"), "--noCheck"]);
  const tree = join(root, ".countersign", "bench");
  copyFileSync(join(root, "package.json"), join(tree, "package.json"));
  return tree;
}

/** Where the measured bot is as the built package has it: `src/bot.js`, with everything that it needs. */
export async function packageBot(): Promise<string> {
  const tree = join(root, ".countersign", "package");
  if (isUpToDate(root, ".countersign/package/package.json", ["bench/support/*.ts"])) return tree;
  await bundle([{ in: "bench/support/bot.ts", out: "src/bot" }, ...workers], tree);
  copyFileSync(join(root, "package.json"), join(tree, "package.json"));
  return tree;
}

/** The `countersign` program as the package has it. An earlier build is taken unless a source is newer. */
export async function builtProgram(): Promise<string> {
  if (!isUpToDate(root, join("dist", lastBuilt))) await build(join(root, "dist"));
  return join(root, "dist", "src", "cli.js");
}
