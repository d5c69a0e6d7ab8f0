// Looks for a release on GitHub, and creates one with the files.
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { attempt, type Ran, run } from "./program.ts";
import type { Target } from "./target.ts";

export function findGitHubRelease({ source, tag }: Target): Ran {
  const { host, pathname } = new URL(source);
  return attempt("gh", ["api", "--hostname", host, "--silent", `repos${pathname}/releases/tags/${tag}`]);
}

/** gh keeps it a draft until every file is uploaded. */
export function createGitHubRelease({ source, tag, version }: Target, folder: string, notes: string): void {
  const files = readdirSync(folder).map((name) => join(folder, name));
  const flags = ["--repo", source, "--verify-tag", "--title", version, "--notes-file", "-"];
  // On the release's page, a relative link would not lead into the repository.
  const input = notes.replace(/\]\((?![a-z]+:|#)/g, `](${source}/blob/${tag}/`);
  run("gh", ["release", "create", tag, ...flags, ...(version.includes("-") ? ["--prerelease"] : []), ...files], {
    input,
  });
}
