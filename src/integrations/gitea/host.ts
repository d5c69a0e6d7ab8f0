// Reads and commits to a repository of Gitea or Forgejo. Source: /api/swagger of Gitea 1.25.

import type { CommitInfo, HostAnswer } from "../../core/ports/git.ts";
import { toCommitInfo, toTreeEntry } from "../system/git/answers.ts";
import { Calls, type Connection, encodePath } from "../system/git/calls.ts";
import type { CheckedCommit, Host, TreeEntry } from "../system/git/host.ts";
import { pullRequests } from "./pull-requests.ts";
import * as schemas from "./schemas.ts";

const maxCommitPages = 5;

export function giteaHost(connection: Connection): Host {
  const { api, name } = connection;
  const calls = new Calls(connection, `/api/v1/repos/${name}`, { limit: "50" });
  const list: Host["list"] = (_commit, folder) => listEntries(calls, folder);
  const host: Host = {
    ...pullRequests(calls, list),
    calls,
    list,
    web: api.base.href,
    commitPath: "/commit/",
    async checkWritable() {
      const found = await calls.read(schemas.repository, "");
      const isWritable = found.permissions.push && !found.archived && !found.mirror;
      return isWritable ? null : api.message(`the bot can't write to ${name}`);
    },
    async branchHead(branch) {
      const found = await calls.find(schemas.branch, `/branches/${encodePath(branch)}`);
      return found === null ? null : found.commit.id;
    },
    blob: (id) => calls.base64(`/git/blobs/${id}`),
    archive: (commit) => calls.download(`/archive/${commit}.zip`),
    async commitsBetween(from, to) {
      const query = { sha: to, not: from, stat: "false", files: "false", verification: "false" };
      const commits = (await calls.all(schemas.commits, "/commits", { query, maxPages: maxCommitPages })).map(
        toCommitInfo,
      );
      const nextPageQuery = { ...query, limit: "1", page: String(commits.length + 1) };
      return {
        commits,
        isComplete: commits.length === 0 || (await calls.read(schemas.commits, "/commits", nextPageQuery)).length === 0,
      };
    },
    async needsPullRequest(branch) {
      const found = await calls.find(schemas.branch, `/branches/${encodePath(branch)}`);
      if (found === null || !found.protected) return false;
      return found.required_approvals > 0 || found.enable_status_check || !found.user_can_push;
    },
    obstacles: async (branch, preview) => (await import("./obstacles.ts")).listObstacles(host, branch, preview),
    // Gitea merges the base branch's present head into the branch.
    updateBranch: ({ number }) =>
      calls.write({ method: "POST", path: `/pulls/${number}/update?style=merge`, moved: /^409/ }),
    commit: (input) => commit(calls, input),
    deleteBranch: (branch) => calls.write({ method: "DELETE", path: `/branches/${encodePath(branch)}` }),
  };
  return host;
}

async function listEntries(calls: Calls, folder: TreeEntry): Promise<readonly TreeEntry[]> {
  const entries: TreeEntry[] = [];
  for (let page = 1; page <= 100; page += 1) {
    const found = await calls.read(schemas.tree, `/git/trees/${folder.id}`, { page: String(page) });
    entries.push(...found.tree.map((entry) => toTreeEntry(folder, entry)));
    if (entries.length === found.total_count) return entries;
    if (found.tree.length === 0) break;
  }
  throw calls.notUnderstood();
}

/** Gitea starts `new_branch` only at another branch's head, so the branch is created first. */
async function commit(calls: Calls, input: CheckedCommit): Promise<HostAnswer<CommitInfo>> {
  const { branch, parent, message } = input;
  if (input.isNewBranch) {
    const body = { new_branch_name: branch, old_ref_name: parent };
    const created = await calls.write({ method: "POST", path: "/branches", body, moved: /^409/ });
    if (created.kind !== "done") return created;
  }
  const files = input.files.map(({ path, id, base64 }) => ({ operation: "update", path, sha: id, content: base64 }));
  return calls.writeAndRead(schemas.changedContents, {
    method: "POST",
    path: "/contents",
    body: { branch, message, files },
    moved: /^409|^422 .*(does not match|does not exist)/,
    value: (changed) => toCommitInfo(changed.commit),
  });
}
