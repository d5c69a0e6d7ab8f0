// Reads and commits to a project of GitLab. Source: docs.gitlab.com/api/repositories and /api/commits.

import { at, type Json, listAt, numberAt, textAt } from "../../core/json/json.ts";
import type { CommitInfo, HostAnswer } from "../../core/ports/git.ts";
import { matchesGlob, toTreeEntry, validCommitOrNull } from "../system/git/answers.ts";
import { Calls, type Connection } from "../system/git/calls.ts";
import type { CheckedCommit, Host } from "../system/git/host.ts";
import { mergeRequests } from "./merge-requests.ts";

const [developer, maintainer] = [30, 40];
const branchPath = (branch: string): string => `/repository/branches/${encodeURIComponent(branch)}`;

export function gitlabHost(connection: Connection): Host {
  const { api, name } = connection;
  const calls = new Calls(connection, `/api/v4/projects/${encodeURIComponent(name)}`);
  return {
    ...mergeRequests(calls),
    calls,
    web: api.base.href,
    commitPath: "/-/commit/",
    async checkWritable() {
      const found = await calls.read("");
      const isWritable = botAccessLevel(found) >= developer && at(found, "archived") !== true;
      return isWritable ? null : api.message(`the bot can't write to ${name}`);
    },
    async branchHead(branch) {
      const found = await calls.find(branchPath(branch));
      return found === null ? null : textAt(found, "commit", "id");
    },
    async list(ref, folder) {
      const entries = await calls.all("/repository/tree", {
        query: { ref, ...(folder.path && { path: folder.path }) },
      });
      // Before 17.7, GitLab lists nothing for what does not exist. Git has no empty folders.
      if (entries.length === 0) throw calls.notUnderstood();
      return entries.map((entry) => toTreeEntry(folder, entry));
    },
    blob: (id) => calls.base64(`/repository/blobs/${id}`),
    archive: (commit) => calls.download(`/repository/archive.zip?sha=${commit}&include_lfs_blobs=false`),
    async commitsBetween(from, to) {
      const commits = at(await calls.read("/repository/compare", { from, to }), "commits");
      if (!Array.isArray(commits)) throw calls.notUnderstood();
      return { commits: commits.map(toCommitInfo).reverse(), isComplete: true };
    },
    needsPullRequest: (branch) => needsMergeRequest(calls, branch),
    mergeObstacle: (branch) => mergeObstacle(calls, branch),
    commit: (input) => commit(calls, input),
    deleteBranch: (branch) => calls.write({ method: "DELETE", path: branchPath(branch), value: () => true }),
  };
}

const botAccessLevel = (project: Json): number =>
  Math.max(
    ...["project_access", "group_access"].map((key) => numberAt(project, 0, "permissions", key, "access_level")),
  );

function toCommitInfo(commit: Json): CommitInfo {
  return {
    id: textAt(commit, "id"),
    parents: listAt(commit, "parent_ids").map((id) => textAt(id)),
    message: textAt(commit, "message"),
    author: textAt(commit, "author_name"),
  };
}

/** Anyone who may push to a protected branch skips its pipelines and approvals. */
async function needsMergeRequest(calls: Calls, branch: string): Promise<boolean> {
  const found = await calls.find(branchPath(branch));
  if (at(found, "protected") !== true) return false;
  if (at(found, "can_push") !== true) return true;
  return at(await calls.read(""), "only_allow_merge_if_pipeline_succeeds") === true || needsReview(calls, branch);
}

async function mergeObstacle(calls: Calls, branch: string): Promise<string | null> {
  const [project, found] = [await calls.read(""), await calls.read(branchPath(branch))];
  if (at(project, "merge_trains_enabled") === true) return "the project has merge trains";
  if (await needsReview(calls, branch)) return "the branch requires a review";
  const isForMaintainers = at(found, "protected") === true && at(found, "developers_can_merge") === false;
  return isForMaintainers && botAccessLevel(project) < maintainer ? "the bot may not merge into the branch" : null;
}

async function needsReview(calls: Calls, branch: string): Promise<boolean> {
  const protections = await calls.all("/protected_branches");
  const covers = (value: Json) => matchesGlob(textAt(value, "name"), branch);
  if (protections.some((rule) => covers(rule) && at(rule, "code_owner_approval_required") === true)) return true;
  // The free edition has no approval rules.
  const rules = listAt(await calls.find("/approval_rules", { per_page: "100" }));
  return rules.some((rule) => {
    const branches = listAt(rule, "protected_branches");
    return numberAt(rule, 0, "approvals_required") > 0 && (branches.length === 0 || branches.some(covers));
  });
}

async function commit(calls: Calls, input: CheckedCommit): Promise<HostAnswer<CommitInfo>> {
  const { branch, parent, message } = input;
  const actions: Json[] = [];
  for (const { path, base64 } of input.files) {
    const file = await calls.read(`/repository/files/${encodeURIComponent(path)}`, { ref: parent });
    const last = textAt(file, "last_commit_id");
    // Without `last_commit_id`, GitLab would overwrite whatever is there.
    if (last === "") throw calls.notUnderstood();
    actions.push({ action: "update", file_path: path, content: base64, encoding: "base64", last_commit_id: last });
  }
  return calls.write({
    method: "POST",
    path: "/repository/commits",
    body: { branch, commit_message: message, actions, ...(input.isNewBranch && { start_sha: parent }) },
    moved: /^400 .*(has changed since|already exists|doesn't exist|Could not update|when you are on a branch)/,
    value: (body) => validCommitOrNull(toCommitInfo(body)),
  });
}
