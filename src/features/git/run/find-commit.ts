// Finds the bot's own commit after a lost answer or a crash. Anybody can copy a trailer, so the files decide.

import type { ChangedFile, CommitInfo } from "../../../core/ports/git.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { hashOf } from "./approved.ts";
import { requestTrailer } from "./message.ts";
import { branchName, type CommitRun, shortId, storedRequest } from "./run.ts";

/** `since` is the head on which the commit was sent. Returns null only if the branch certainly does not have it. */
export async function findCommit(run: CommitRun, since: string): Promise<CommitInfo | null | Refusal> {
  const { change, repository, id } = run;
  const head = await repository.head(
    change.delivery === "commit" ? change.branch : branchName(await storedRequest(run)),
  );
  if (head === null || isRefusal(head)) return head;
  const listed = await repository.commitsBetween(since, head.commit);
  if (isRefusal(listed)) return listed;
  for (const commit of listed.commits.toReversed()) {
    const [parent, other] = commit.parents;
    const mayBeOwn = commit.message.split("\n").includes(requestTrailer(id)) && other === undefined;
    const isOwn = mayBeOwn && parent !== undefined && (await makesOnlyTheChange(run, parent, commit.id));
    if (isOwn !== false) return isOwn === true ? commit : isOwn;
  }
  if (listed.isComplete) return null;
  const message = `${head.branch} has more commits since ${shortId(since)} than the host lists.`;
  return refuse("over-limit", message, `Search its log for ${id}.`);
}

/** Compares whole trees, because the bot would merge any other change in a commit that it mistakes for its own. */
export async function makesOnlyTheChange(
  { change, repository }: CommitRun,
  from: string,
  to: string,
): Promise<boolean | Refusal> {
  const changed = await repository.changedFiles(from, to);
  if (isRefusal(changed)) return changed;
  const isApproved = ({ path, isEdited }: ChangedFile) => isEdited && change.files.some((file) => file.path === path);
  if (changed.length !== change.files.length || !changed.every(isApproved)) return false;
  for (const { path, before, after } of change.files)
    for (const [commit, hash] of [
      [from, before],
      [to, after],
    ] as const) {
      const text = await repository.readFile(commit, path);
      if (isRefusal(text)) return text.code === "unreadable-file" ? false : text;
      if (text === null || hashOf(text) !== hash) return false;
    }
  return true;
}
