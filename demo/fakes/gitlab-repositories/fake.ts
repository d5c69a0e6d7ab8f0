// A fake of GitLab's API for one project.

import { listAt, textAt } from "../../../src/core/json/json.ts";
import { type FakeGitHost, failed, fakeHost, ok, pageOf, type Route } from "../system/git/fake-host.ts";
import { type FakeCommit, FakeRepository, fakeBot } from "../system/git/fake-repository.ts";
import { archiveOf, findBlob, shownEntry, treesOf } from "../system/git/fake-trees.ts";
import { mergeRequests } from "./fake-merge-requests.ts";

export function fakeGitlabRepositories(repository = new FakeRepository()): FakeGitHost {
  const routes = [...reads(repository), ...writes(repository), ...mergeRequests(repository)];
  return fakeHost(repository, `/api/v4/projects/${repository.name}`, routes);
}

const shown = ({ id, parents, message, author }: FakeCommit) => ({
  id,
  parent_ids: parents,
  message,
  author_name: author,
});

function lastChangeOf(git: FakeRepository, commit: FakeCommit, path: string): string {
  const same = commit.parents
    .map((id) => git.get(id))
    .find(({ files }) => files.get(path)?.id === commit.files.get(path)?.id);
  return same === undefined ? commit.id : lastChangeOf(git, same, path);
}

const reads = (git: FakeRepository): readonly Route[] => [
  [
    "GET /",
    () =>
      ok({
        default_branch: git.defaultBranch,
        permissions: { project_access: { access_level: git.isWritable ? 40 : 20 }, group_access: null },
        archived: git.isArchived,
        merge_trains_enabled: [...git.protections.values()].some(({ hasQueue }) => hasQueue),
        merge_method: [...git.protections.values()].some(({ needsUpToDate }) => needsUpToDate)
          ? "rebase_merge"
          : "merge",
        squash_option: git.mergeMethods.join() === "squash" ? "always" : "default_off",
        only_allow_merge_if_pipeline_succeeds: [...git.protections.values()].some(({ checks }) => checks !== undefined),
      }),
  ],
  [
    "GET /repository/branches/(.+)",
    (name) => {
      const rules = git.protections.get(name);
      const rights = {
        protected: rules !== undefined,
        developers_can_merge: true,
        can_push: rules === undefined || Object.keys(rules).length > 0,
      };
      return git.branches.has(name) ? ok({ name, commit: shown(git.get(name)), ...rights }) : undefined;
    },
  ],
  [
    "GET /protected_branches",
    (_, call) =>
      ok(
        pageOf([...git.protections.keys()], call).map((name) => ({
          name,
          merge_access_levels: [],
          code_owner_approval_required: false,
        })),
      ),
  ],
  [
    "GET /approval_rules",
    () => {
      const reviewed = [...git.protections].filter(([, { needsReview }]) => needsReview);
      return ok(
        reviewed.map(([name]) => ({
          approvals_required: 1,
          rule_type: "any_approver",
          protected_branches: [{ name }],
        })),
      );
    },
  ],
  [
    "GET /repository/tree",
    (_, call) => {
      const commit = git.find(call.query.get("ref") ?? "");
      const tree = commit && treesOf(commit).get(call.query.get("path") ?? "");
      return tree && ok(pageOf(tree.entries, call).map((one) => ({ ...one, name: shownEntry(one).path })));
    },
  ],
  [
    "GET /repository/blobs/(\\w+)",
    (id) => {
      const blob = findBlob(git, id);
      return blob && ok({ encoding: "base64", content: blob.content.toString("base64") });
    },
  ],
  [
    "GET /repository/files/(.+)",
    (path, { query }) => {
      const commit = git.find(query.get("ref") ?? "");
      return commit?.files.has(path) ? ok({ last_commit_id: lastChangeOf(git, commit, path) }) : undefined;
    },
  ],
  [
    "GET /repository/archive.zip",
    (_, { query }) => {
      const commit = git.find(query.get("sha") ?? "");
      return commit && { status: 200, bytes: archiveOf(commit) };
    },
  ],
  ["GET /repository/commits/(\\w+)", (id) => git.find(id) && ok(shown(git.get(id)))],
  [
    "GET /repository/compare",
    (_, { query }) => {
      const [from, to] = ["from", "to"].map((key) => git.find(query.get(key) ?? ""));
      return from && to && ok({ commits: git.between(from.id, to.id).map(shown).reverse() });
    },
  ],
];

const writes = (git: FakeRepository): readonly Route[] => [
  [
    "DELETE /repository/branches/(.+)",
    (name) => (git.deleteBranch(name) ? { status: 204 } : undefined),
    "deleteBranch",
  ],
  [
    "POST /repository/commits",
    (_, { body }) => {
      const [branch, start, actions] = [textAt(body, "branch"), textAt(body, "start_sha"), listAt(body, "actions")];
      if (start !== "" && git.branches.has(branch)) return failed(400, `A branch called '${branch}' already exists`);
      const parent = git.find(start || branch);
      if (parent === undefined) return failed(400, "You can only create or edit files when you are on a branch");
      if (
        actions.some(
          (one) => ![lastChangeOf(git, parent, textAt(one, "file_path")), ""].includes(textAt(one, "last_commit_id")),
        )
      )
        return failed(400, "The file has changed since you started editing it");
      const changes = actions.map((one) => [
        textAt(one, "file_path"),
        { content: Buffer.from(textAt(one, "content"), "base64") },
      ]);
      const made = git.store([parent.id], Object.fromEntries(changes), {
        message: textAt(body, "commit_message"),
        author: fakeBot,
      });
      git.setBranch(branch, made.id);
      return ok(shown(made), 201);
    },
    "commit",
  ],
];
