// What npm runs when it packs the sources itself: `prepack` and `postpack` in `npm pack`, and `prepare` for a git URL.
// The libraries are in dist/ already. npm would pack them a second time, unless package.json stops naming them.
import { execFileSync, spawn } from "node:child_process";
import { copyFileSync, readFileSync, realpathSync, renameSync, writeFileSync } from "node:fs";
import { sep } from "node:path";
import { packagedManifest } from "./package.ts";

const manifest = "package.json";
/** The scripts start this with `exec`, so the parent is npm. */
const backup = `${manifest}.${process.ppid}.orig`;

const build = () => execFileSync(process.execPath, ["deploy/build.ts"], { stdio: "inherit" });
const stripManifest = () => writeFileSync(manifest, packagedManifest(readFileSync(manifest, "utf8")));

function prepack(): void {
  build();
  copyFileSync(manifest, backup);
  // npm skips `postpack` if it fails or is stopped.
  const restore = `while kill -0 ${process.ppid} && test -e ${backup}; do sleep 0.1; done; mv ${backup} ${manifest}`;
  spawn("sh", ["-c", restore], { detached: true, stdio: "ignore" }).unref();
  stripManifest();
}

function prepare(): void {
  const { npm_package_resolved: source, npm_config_cache: cache } = process.env;
  // `npm ci` in a checkout names no source. The script tests that too, but Windows has no `test`.
  if (!source) return;
  build();
  // npm clones a git URL into its cache. Any other folder is somebody's checkout, which npm links.
  if (cache !== undefined && process.cwd().startsWith(realpathSync(cache) + sep)) stripManifest();
}

const hook = process.env.npm_lifecycle_event;
if (hook === "prepack") prepack();
else if (hook === "postpack") renameSync(backup, manifest);
else if (hook === "prepare") prepare();
else throw new Error("Only npm runs this file. Use: npm pack");
