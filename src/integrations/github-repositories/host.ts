// Reads and commits to a repository of GitHub. Source: docs.github.com/rest/git.

import type { Json } from "../../core/json/json.ts";
import type { CommitInfo, HostAnswer } from "../../core/ports/git.ts";
import type { Schema } from "../system/answer-schema.ts";
import { toCommitInfo, toTreeEntry } from "../system/git/answers.ts";
import { Calls, type Connection, encodePath, Refused } from "../system/git/calls.ts";
import { githubWeb } from "../system/git/clone-url.ts";
import type { CheckedCommit, Host } from "../system/git/host.ts";
import { commit as commitSchema } from "../system/git/schemas.ts";
import { Graphql } from "./graphql.ts";
import { needsPullRequest } from "./protection.ts";
import { pullRequests } from "./pull-requests.ts";
import * as schemas from "./schemas.ts";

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
      const found = await calls.read(schemas.repository, "");
      const mayPush = authKind === "app" ? await isInstalled(connection, found) : found.permissions?.push === true;
      return mayPush && !found.archived ? null : api.message(`the bot can't write to ${name}`);
    },
    async branchHead(branch) {
      const found = await calls.find(schemas.ref, `/git/ref/heads/${encodePath(branch)}`);
      return found === null ? null : found.object.sha;
    },
    async list(_commit, folder) {
      const found = await calls.read(schemas.tree, `/git/trees/${folder.id}`);
      if (found.truncated) throw new Refused(api.message(`a folder of ${name} is too large to list`));
      return found.tree.map((entry) => toTreeEntry(folder, entry));
    },
    blob: (id) => calls.base64(`/git/blobs/${id}`),
    archive: (commit) => calls.download(`/zipball/${commit}`),
    async commitsBetween(from, to) {
      const found = await calls.read(schemas.comparison, `/compare/${from}...${to}`);
      const commits = found.commits.map(toCommitInfo).reverse();
      return { commits, isComplete: commits.length === found.total_commits };
    },
    needsPullRequest: (branch) => needsPullRequest(calls, branch),
    async obstacles(branch, preview) {
      const write = {
        host,
        connection,
        branch,
        preview,
        authKind,
        isInstalled: (found: schemas.Repository) => isInstalled(connection, found),
      };
      return (await import("./obstacles.ts")).listObstacles(github, write);
    },
    // GitHub's own call for this would take whatever the base branch has by then, and write its own message.
    updateBranch: ({ head, onto, ...update }) =>
      commit(calls, { ...update, parent: onto, isNewBranch: false }, [head, onto]),
    commit: (input) => commit(calls, input),
    deleteBranch: (branch) => calls.write({ method: "DELETE", path: `/git/refs/heads/${encodePath(branch)}` }),
  };
  return host;
}

/** An App can read any public repository, and `permissions` does not describe its token. */
async function isInstalled(connection: Connection, repository: schemas.Repository): Promise<boolean> {
  const installation = new Calls(connection, "/installation");
  for await (const { id } of installation.each(schemas.installedRepositories, "/repositories", { key: "repositories" }))
    if (id === repository.id) return true;
  return false;
}

/** Only the last call changes the repository. If the branch has moved, that call is not a fast-forward, and is refused. */
async function commit(calls: Calls, input: CheckedCommit, parents = [input.parent]): Promise<HostAnswer<CommitInfo>> {
  const { branch, parent, message } = input;
  const tree: Json[] = [];
  for (const { path, mode, base64 } of input.files) {
    const blob = await store(calls, schemas.storedObject, "/git/blobs", { content: base64, encoding: "base64" });
    tree.push({ path, mode, type: "blob", sha: blob.sha });
  }

  // Without a base tree, the commit would delete every other file.
  const base = await calls.read(schemas.treeOfCommit, `/git/commits/${parent}`);
  const newTree = await store(calls, schemas.storedObject, "/git/trees", { base_tree: base.tree.sha, tree });
  const created = toCommitInfo(
    await store(calls, commitSchema, "/git/commits", { message, tree: newTree.sha, parents }),
  );

  return calls.writeAndRead(schemas.ref, {
    ...(input.isNewBranch
      ? { method: "POST", path: "/git/refs", body: { ref: `refs/heads/${branch}`, sha: created.id } }
      : { method: "PATCH", path: `/git/refs/heads/${encodePath(branch)}`, body: { sha: created.id, force: false } }),
    moved: /^422 .*(not a fast.forward|already exists|does not exist|cannot be updated)/i,
    value: ({ object }) => (object.sha === created.id ? created : null),
  });
}

/** No branch has the object yet, so whatever goes wrong here, the repository is unchanged. */
async function store<T>(calls: Calls, schema: Schema<T>, path: string, body: Json): Promise<T> {
  const answer = await calls.write({ method: "POST", path, body });
  if (answer.kind === "done") return calls.parse(schema, answer.value);
  throw new Refused(answer.kind === "refused" ? answer.refusal : calls.api.unreachable("it did not store the commit"));
}
