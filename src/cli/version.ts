// `countersign version`: prints the version and the commit, or one value for a script that builds the image.
import { shortCommit } from "../app/commit.ts";
import { readCommit, readImageTag, readRelease, readVersion } from "../app/version.ts";
import { formatProblem } from "./output.ts";

export function printVersion(args: readonly string[]): number {
  const flag = args.join(" ");
  if (flag === "") return print(describeVersion());
  if (flag !== "--commit" && flag !== "--image-tag") {
    process.stderr.write(
      formatProblem(`“${flag}” is not known.`, "Usage: countersign version [--commit | --image-tag]"),
    );
    return 2;
  }
  const commit = readCommit();
  if (commit !== null) return print(flag === "--commit" ? commit : readImageTag());
  process.stderr.write(
    formatProblem("The commit of this program is unknown.", "Run this in a Git checkout of Countersign."),
  );
  return 1;
}

function describeVersion(): string {
  const [commit, release] = [readCommit(), readRelease()];
  const line = `countersign ${readVersion()} (commit ${commit === null ? "unknown" : shortCommit(commit)})`;
  return release === null ? line : `${line}\nimage: ${release.image}\nchart: ${release.chart}`;
}

function print(text: string): number {
  process.stdout.write(`${text}\n`);
  return 0;
}
