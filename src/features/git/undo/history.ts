// Checks that no later commit has touched the lines that a commit wrote, even if another one has put them back.

import { createHash } from "node:crypto";
import { structuredPatch } from "diff";
import type { CommitInfo, GitRepository } from "../../../core/ports/git.ts";
import type { CommitChange, FileChange } from "../../../core/records/git.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";

/** Each commit costs several calls to the host. */
const maxCommits = 50;
/** A file with more changed lines counts as rewritten. */
const maxEditLength = 2_000;

const hint = "Look at the branch, and revert the commit there if it is still needed.";

export async function checkLinesUntouched(
  repository: GitRepository,
  change: Pick<CommitChange, "branch" | "files">,
  landedCommit: string,
): Promise<Refusal | null> {
  const later = await commitsSince(repository, change.branch, landedCommit);
  if (isRefusal(later)) return later;
  for (const file of later.length === 0 ? [] : change.files) {
    const written = await repository.readFile(landedCommit, file.path);
    if (isRefusal(written)) return written;
    if (written === null || createHash("sha256").update(written).digest("hex") !== file.after)
      return refuseChangedLines(landedCommit, file);
    for (const id of later) {
      const text = await repository.readFile(id, file.path);
      if (isRefusal(text)) return text;
      if (text === null || touchesSplices(file, written, text)) return refuseChangedLines(id, file);
    }
  }
  return null;
}

const refuseChangedLines = (commit: string, { path }: FileChange): Refusal =>
  refuse(
    "stale-object",
    `Somebody has changed the same lines of ${path} since, in commit ${commit.slice(0, 7)}.`,
    hint,
  );

/** Lists the branch's heads since `landedCommit`, oldest first. The commits of a merged branch may be older than `landedCommit`. */
async function commitsSince(
  repository: GitRepository,
  branch: string,
  landedCommit: string,
): Promise<readonly string[] | Refusal> {
  const head = await repository.head(branch);
  if (isRefusal(head)) return head;
  if (head?.commit === landedCommit) return [];
  const listed = head && (await repository.commitsBetween(landedCommit, head.commit));
  if (isRefusal(listed)) return listed;
  const byId = new Map<string | undefined, CommitInfo>(listed?.commits.map((commit) => [commit.id, commit]));
  const ids: string[] = [];
  for (let next = byId.get(head?.commit); next && ids.length < maxCommits; next = byId.get(next.parents[0])) {
    ids.unshift(next.id);
    if (next.parents[0] === landedCommit) return ids;
  }
  const why = `${branch} was rewritten, or has over ${maxCommits} new commits`;
  return refuse("stale-object", `The bot can't tell what has changed in Git since: ${why}.`, hint);
}

/** `written` is the file with the splices, and `later` another version of it. */
function touchesSplices({ splices }: FileChange, written: string, later: string): boolean {
  const patch = structuredPatch("", "", written, later, "", "", { context: 0, maxEditLength });
  if (patch === undefined) return true;
  const lineAt = (offset: number): number => written.slice(0, offset).split("\n").length;
  let shift = 0;
  return splices.some(({ offset, length, text }) => {
    const start = offset + shift;
    shift += text.length - length;
    const [first, last] = [lineAt(start), lineAt(start + Math.max(0, text.length - 1))];
    return patch.hunks.some(({ oldStart, oldLines }) =>
      // Lines that are only added come before `oldStart`. They matter within the splice, or where the splice removed lines.
      oldLines === 0
        ? text === ""
          ? oldStart === first || oldStart === first + 1
          : oldStart > first && oldStart <= last
        : oldStart <= last && oldStart + oldLines > first,
    );
  });
}
