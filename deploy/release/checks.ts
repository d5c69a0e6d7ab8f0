// The reasons to refuse a release. Each check returns its reason, or null.
import { findGitHubRelease } from "./github.ts";
import { attempt, type Ran } from "./program.ts";
import type { Target } from "./target.ts";

/** Git's ignored files in these folders would be built in or packed, such as a `countersign.env` among the examples. */
const shipped = ["src", "demo", "deploy", "docs", "examples"];

export function checkCheckout({ tag, commit }: Target): string | null {
  const status = ["status", "--porcelain", "--untracked-files=normal"];
  for (const args of [status, [...status, "--ignored", "--", ...shipped]]) {
    const { isOk, stdout, stderr } = attempt("git", args);
    if (!isOk) return `git status failed. ${stderr.trim()}`;
    if (stdout !== "") return `The checkout differs from its commit. Commit or remove these:\n${stdout.trimEnd()}`;
  }
  const tagged = attempt("git", ["rev-parse", "--verify", `refs/tags/${tag}^{commit}`]);
  if (!tagged.isOk) return `There is no tag ${tag}. Make it: git tag ${tag}`;
  return tagged.stdout.trim() === commit ? null : `${tag} is another commit. Check it out: git checkout ${tag}`;
}

export function checkPrograms({ isOnGitHub }: Target): string | null {
  const missing = ["docker buildx", "helm", "cosign", "syft", ...(isOnGitHub ? ["gh"] : [])].filter((command) => {
    const [program = "", ...args] = command.split(" ");
    return !attempt(program, [...args, "version"]).isOk;
  });
  return missing.length === 0 ? null : `A release needs ${missing.join(", ")}. See docs/develop/releases.md.`;
}

export function checkNotReleased(target: Target): string | null {
  const inRegistry = (name: string): string | null => {
    const address = `${name}:${target.version}`;
    return checkAbsent(
      address,
      attempt("docker", ["buildx", "imagetools", "inspect", "--raw", address]),
      /: not found$/,
    );
  };
  const onGitHub = (): string | null =>
    target.isOnGitHub ? checkAbsent(`The release ${target.tag}`, findGitHubRelease(target), /\(HTTP 404\)$/) : null;
  return inRegistry(target.image) ?? inRegistry(target.chart) ?? onGitHub();
}

/** Only "not found" counts as absent. A server that is down, or refuses the login, may have it. */
function checkAbsent(what: string, { isOk, stderr }: Ran, notFound: RegExp): string | null {
  if (isOk) return `${what} exists already, and a release is never overwritten. Raise the version in package.json.`;
  return notFound.test(stderr.trim()) ? null : `${what} may exist already: the check failed. ${stderr.trim()}`;
}
