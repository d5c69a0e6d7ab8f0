// Finds the files of the program's own package, and says which version, commit and release it is.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { detectCommit, shortCommit } from "./commit.ts";

/** Where a release was pushed to. */
export interface Release {
  /** By digest: `ghcr.io/acme/countersign@sha256:…`. */
  readonly image: string;
  /** Without its version: `oci://ghcr.io/acme/charts/countersign`. */
  readonly chart: string;
}

/** What a build writes into `dist/`. Only the package of a release has `release`. */
export interface BuildInfo {
  readonly commit: string | null;
  readonly release?: Release;
}

export const buildInfoName = "build.json";

/** The root is next to `src/` in a checkout, and one folder further up in the built package. */
const roots = ["../../", "../../../"];

/** The path of a file that is shipped beside package.json. */
export function packageFile(name: string): string {
  const root = roots
    .map((place) => fileURLToPath(new URL(place, import.meta.url)))
    .find((folder) => existsSync(join(folder, "package.json")));
  if (root === undefined) throw new Error("package.json is not beside the program");
  return join(root, name);
}

const readOwnJson = (file: string): unknown => JSON.parse(readFileSync(file, "utf8"));

export function readVersion(): string {
  return (readOwnJson(packageFile("package.json")) as { readonly version: string }).version;
}

/** Null when the program runs from its sources. */
function readBuildInfo(): BuildInfo | null {
  const file = fileURLToPath(new URL(`../../${buildInfoName}`, import.meta.url));
  return import.meta.url.endsWith(".js") && existsSync(file) ? (readOwnJson(file) as BuildInfo) : null;
}

/** Git compares every file of a checkout, and the code that runs stays the same. */
let detectedCommit: string | null | undefined;

/** A built program keeps the commit that it was built from, also in a checkout that has moved on. */
export function readCommit(): string | null {
  const built = readBuildInfo();
  if (built !== null) return built.commit;
  if (detectedCommit === undefined) detectedCommit = detectCommit(packageFile(""));
  return detectedCommit;
}

/** The tag for a self-built image. It differs for each commit, so that `helm upgrade` rolls out. */
export function readImageTag(): string {
  const commit = readCommit();
  return commit === null ? readVersion() : `${readVersion()}-${shortCommit(commit)}`;
}

/** Null for every build but the package of a release. */
export function readRelease(): Release | null {
  return readBuildInfo()?.release ?? null;
}
