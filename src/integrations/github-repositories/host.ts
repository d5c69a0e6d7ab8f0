// Reads and commits to a repository of GitHub. Source: docs.github.com/rest/git.

import { at, type Json, listAt, numberAt, textAt } from "../../core/json/json.ts";
import type { CommitInfo, HostAnswer } from "../../core/ports/git.ts";
import { toCommitInfo, toTreeEntry, validCommitOrNull } from "../system/git/answers.ts";
import { Calls, type Connection, encodePath, Refused } from "../system/git/calls.ts";
import { githubWeb } from "../system/git/clone-url.ts";
import type { CheckedCommit, Host } from "../system/git/host.ts";
import { Graphql } from "./graphql.ts";
import { needsPullRequest } from "./protection.ts";
import { pullRequests } from "./pull-requests.ts";

export function githubHost(connection: Connection, authKind: "app" | "token"): Host {
  const { api, name } = connection;
  const calls = new Calls(connection, `/repos/${name}`);
  const github = { calls, graphql: new Graphql(connection) };
  const host: Host = {
    ...pullRequests(github),
    queue: {
      add: async (pull) => (await import("./queue.ts")).addToQueue(github, pull),
      remove: async (number) => (await import("./queue.ts")).removeFromQueue(github, number),
    },
    calls,
    web: githubWeb(api.base.href),
    commitPath: "/commit/",
    async checkWritable() {
      const found = await calls.read("");
      const mayPush =
        authKind === "app" ? await isInstalled(connection, found) : at(found, "permissions", "push") === true;
      return mayPush && at(found, "archived") !== true ? null : api.message(`the bot can't write to ${name}`);
    },
    async branchHead(branch) {
      const found = await calls.find(`/git/ref/heads/${encodePath(branch)}`);
      return found === null ? null : textAt(found, "object", "sha");
    },
    async list(_commit, folder) {
      const found = await calls.read(`/git/trees/${folder.id}`);
      if (at(found, "truncated") !== false) throw new Refused(api.message(`a folder of ${name} is too large to list`));
      return listAt(found, "tree").map((entry) => toTreeEntry(folder, entry));
    },
    blob: (id) => calls.base64(`/git/blobs/${id}`),
    archive: (commit) => calls.download(`/zipball/${commit}`),
    async commitsBetween(from, to) {
      const found = await calls.read(`/compare/${from}...${to}`);
      const commits = listAt(found, "commits").map(toCommitInfo).reverse();
      return { commits, isComplete: commits.length === numberAt(found, -1, "total_commits") };
    },
    needsPullRequest: (branch) => needsPullRequest(calls, branch),
    async obstacles(branch, preview) {
      const write = {
        host,
        connection,
        branch,
        preview,
        authKind,
        isInstalled: (found: Json) => isInstalled(connection, found),
      };
      return (await import("./obstacles.ts")).listObstacles(github, write);
    },
    // GitHub's own call for this would take whatever the base branch has by then, and write its own message.
    updateBranch: ({ head, onto, ...update }) =>
      commit(calls, { ...update, parent: onto, isNewBranch: false }, [head, onto]),
    commit: (input) => commit(calls, input),
    deleteBranch: (branch) =>
      calls.write({ method: "DELETE", path: `/git/refs/heads/${encodePath(branch)}`, value: () => true }),
  };
  return host;
}

/** An App can read any public repository, and `permissions` does not describe its token. */
async function isInstalled(connection: Connection, repository: Json): Promise<boolean> {
  for await (const installed of new Calls(connection, "/installation").each("/repositories", { key: "repositories" }))
    if (at(installed, "id") === at(repository, "id")) return true;
  return false;
}

/** Only the last call changes the repository. If the branch has moved, that call is not a fast-forward, and is refused. */
async function commit(calls: Calls, input: CheckedCommit, parents = [input.parent]): Promise<HostAnswer<CommitInfo>> {
  const { branch, parent, message } = input;
  const store = async (path: string, body: Json): Promise<Json> => {
    const answer = await calls.write({
      method: "POST",
      path,
      body,
      value: (created) => (textAt(created, "sha") ? created : null),
    });
    if (answer.kind === "done") return answer.value;
    throw new Refused(
      answer.kind === "refused" ? answer.refusal : calls.api.unreachable("it did not store the commit"),
    );
  };
  const tree: Json[] = [];
  for (const { path, mode, base64 } of input.files) {
    const blob = await store("/git/blobs", { content: base64, encoding: "base64" });
    tree.push({ path, mode, type: "blob", sha: textAt(blob, "sha") });
  }
  const baseTree = textAt(await calls.read(`/git/commits/${parent}`), "tree", "sha");
  // Without a base tree, the commit would delete every other file.
  if (baseTree === "") throw calls.notUnderstood();
  const newTree = textAt(await store("/git/trees", { base_tree: baseTree, tree }), "sha");
  const created = toCommitInfo(await store("/git/commits", { message, tree: newTree, parents }));
  return calls.write({
    ...(input.isNewBranch
      ? { method: "POST", path: "/git/refs", body: { ref: `refs/heads/${branch}`, sha: created.id } }
      : { method: "PATCH", path: `/git/refs/heads/${encodePath(branch)}`, body: { sha: created.id, force: false } }),
    moved: /^422 .*(not a fast.forward|already exists|does not exist|cannot be updated)/i,
    value: (body) => (textAt(body, "object", "sha") === created.id ? validCommitOrNull(created) : null),
  });
}
