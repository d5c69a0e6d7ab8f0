// Reads and commits to a project of GitLab. Source: docs.gitlab.com/api/repositories and /api/commits.

import type { Json } from "../../core/json/json.ts";
import type { CommitInfo, HostAnswer } from "../../core/ports/git.ts";
import { toTreeEntry } from "../system/git/answers.ts";
import { Calls, type Connection } from "../system/git/calls.ts";
import type { CheckedCommit, Host } from "../system/git/host.ts";
import { mergeRequests, mergeTrain } from "./merge-requests.ts";
import { accessLevel, botAccessLevel, branchPath, needsMergeRequest, readBot } from "./protection.ts";
import * as schemas from "./schemas.ts";

export function gitlabHost(connection: Connection): Host {
  const { api, name } = connection;
  const calls = new Calls(connection, `/api/v4/projects/${encodeURIComponent(name)}`);
  const host: Host = {
    ...mergeRequests(calls),
    calls,
    web: api.base.href,
    commitPath: "/-/commit/",
    async checkWritable() {
      const found = await calls.read(schemas.project, "");
      const level = botAccessLevel(found) || (await readBot(connection, calls, found)).level;
      const isWritable = level >= accessLevel.developer && found.archived !== true;
      return isWritable ? null : api.message(`the bot can't write to ${name}`);
    },
    async branchHead(branch) {
      const found = await calls.find(schemas.branch, branchPath(branch));
      return found === null ? null : found.commit.id;
    },
    async list(ref, folder) {
      const entries = await calls.all(schemas.tree, "/repository/tree", {
        query: { ref, ...(folder.path && { path: folder.path }) },
      });
      // Before 17.7, GitLab lists nothing for what does not exist. Git has no empty folders.
      if (entries.length === 0) throw calls.notUnderstood();
      return entries.map((entry) => toTreeEntry(folder, { path: entry.name, mode: entry.mode, sha: entry.id }));
    },
    blob: (id) => calls.base64(`/repository/blobs/${id}`),
    archive: (commit) => calls.download(`/repository/archive.zip?sha=${commit}&include_lfs_blobs=false`),
    async commitsBetween(from, to) {
      const { commits } = await calls.read(schemas.comparison, "/repository/compare", { from, to });
      return { commits: commits.map(toCommitInfo).reverse(), isComplete: true };
    },
    needsPullRequest: (branch) => needsMergeRequest(calls, branch),
    obstacles: async (branch, preview) =>
      (await import("./obstacles.ts")).listObstacles(connection, host, { branch, preview }),
    queue: mergeTrain(calls),
    // GitLab has no call that merges the base into a branch. It rebases in the background.
    updateBranch: async ({ number }) =>
      calls.settings.rebase === true
        ? calls.write({ method: "PUT", path: `/merge_requests/${number}/rebase`, moved: /^409/ })
        : { kind: "refused", refusal: api.message("the bot may not rebase without `rebase: true`") },
    commit: (input) => commit(calls, input),
    deleteBranch: (branch) => calls.write({ method: "DELETE", path: branchPath(branch) }),
  };
  return host;
}

function toCommitInfo({ id, parent_ids, message, author_name }: schemas.Commit): CommitInfo {
  return { id, parents: parent_ids, message, author: author_name };
}

async function commit(calls: Calls, input: CheckedCommit): Promise<HostAnswer<CommitInfo>> {
  const { branch, parent, message } = input;
  const actions: Json[] = [];
  for (const { path, base64 } of input.files) {
    // Without `last_commit_id`, GitLab would overwrite whatever is there.
    const { last_commit_id } = await calls.read(schemas.file, `/repository/files/${encodeURIComponent(path)}`, {
      ref: parent,
    });
    actions.push({ action: "update", file_path: path, content: base64, encoding: "base64", last_commit_id });
  }
  return calls.writeAndRead(schemas.commit, {
    method: "POST",
    path: "/repository/commits",
    body: { branch, commit_message: message, actions, ...(input.isNewBranch && { start_sha: parent }) },
    moved: /^400 .*(has changed since|already exists|doesn't exist|Could not update|when you are on a branch)/,
    value: toCommitInfo,
  });
}
