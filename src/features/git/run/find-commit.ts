// Finds the bot's own commit after a lost answer or a crash. Anybody can copy a trailer, so the files decide.

import { readdir, readFile } from "node:fs/promises";
import { join, relative } from "node:path";
import type { CommitInfo } from "../../../core/ports/git.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { hashOf } from "./approved.ts";
import { requestTrailer } from "./message.ts";
import { branchName, type CommitRun, shortId } from "./run.ts";

/** `since` is the head on which the commit was sent. Returns null only if the branch certainly does not have it. */
export async function findCommit(run: CommitRun, since: string): Promise<CommitInfo | null | Refusal> {
  const { change, repository, id } = run;
  const head = await repository.head(change.delivery === "commit" ? change.branch : branchName(run));
  if (head === null || isRefusal(head)) return head;
  const listed = await repository.commitsBetween(since, head.commit);
  if (isRefusal(listed)) return listed;
  for (const commit of listed.commits.toReversed()) {
    const isOwn = commit.message.split("\n").includes(requestTrailer(id)) && (await makesOnlyTheChange(run, commit));
    if (isOwn !== false) return isOwn === true ? commit : isOwn;
  }
  if (listed.isComplete) return null;
  const message = `${head.branch} has more commits since ${shortId(since)} than the host lists.`;
  return refuse("over-limit", message, `Search its log for ${id}.`);
}

/** Compares whole trees, because the bot would merge any other change in a commit that it mistakes for its own. */
async function makesOnlyTheChange({ change, repository }: CommitRun, commit: CommitInfo): Promise<boolean | Refusal> {
  const [parent, other] = commit.parents;
  if (parent === undefined || other !== undefined) return false;
  const before = await repository.withTree(parent, readHashes);
  if (isRefusal(before)) return before;
  const after = await repository.withTree(commit.id, readHashes);
  if (isRefusal(after)) return after;
  if (!change.files.every((file) => before.get(file.path) === file.before)) return false;
  const expected = new Map([...before, ...change.files.map((file) => [file.path, file.after] as const)]);
  return expected.size === after.size && [...expected].every(([path, hash]) => after.get(path) === hash);
}

async function readHashes(directory: string): Promise<ReadonlyMap<string, string>> {
  const hashes = new Map<string, string>();
  for (const entry of await readdir(directory, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    if (!entry.isDirectory()) hashes.set(relative(directory, path), entry.isFile() ? hashOf(await readFile(path)) : "");
  }
  return hashes;
}
