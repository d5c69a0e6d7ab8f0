// Finds the commit of a folder of sources: from Git in a checkout, or from the file that `git archive` fills in.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Git's own id, and after it the hash of changes that are not committed. */
const commitPattern = /^(?:[0-9a-f]{40}|[0-9a-f]{64})(?:-dirty-[0-9a-f]{7})?$/;

/** See .gitattributes. npm installs a repository on GitHub or GitLab from such an archive. */
const archivedCommitPath = "deploy/commit.txt";

export const isCommit = (text: string): boolean => commitPattern.test(text);

export const shortCommit = (commit: string): string => commit.replace(/^([0-9a-f]{12})[0-9a-f]*/, "$1");

/** Null where it is unknown. A repository further up belongs to another project, and does not count. */
export function detectCommit(root: string): string | null {
  const commitFile = join(root, archivedCommitPath);
  const archivedId = existsSync(commitFile) ? readFileSync(commitFile, "utf8").trim() : "";
  if (isCommit(archivedId)) return archivedId;
  if (!existsSync(join(root, ".git"))) return null;
  const head = git(root, ["rev-parse", "--verify", "HEAD"])?.toString().trim();
  // Untracked files don't count: `init` writes its own into a checkout.
  const changes = git(root, ["diff", "--no-ext-diff", "--no-color", "--binary", "HEAD", "--"]);
  if (head === undefined || changes === null) return null;
  return changes.length === 0
    ? head
    : `${head}-dirty-${createHash("sha256").update(changes).digest("hex").slice(0, 7)}`;
}

/**
 * Runs without the other environment variables, because `GIT_DIR` would name another repository, and Git needs none of
 * the bot's secrets.
 */
function git(root: string, args: readonly string[]): Buffer | null {
  const { PATH, HOME } = process.env;
  const { status, stdout } = spawnSync("git", ["--no-optional-locks", ...args], {
    cwd: root,
    env: { PATH, HOME },
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  return status === 0 ? stdout : null;
}
