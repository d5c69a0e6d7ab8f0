// A fake of GitHub's API for one repository.

import { at, listAt, textAt } from "../../../src/core/json/json.ts";
import { objectId } from "../../../src/integrations/system/git/files.ts";
import { type FakeGitHost, failed, fakeHost, ok, pageOf, type Route, shownCommit } from "../system/git/fake-host.ts";
import { type FakeCommit, FakeRepository, fakeBot } from "../system/git/fake-repository.ts";
import { archiveOf, findBlob, findTree, shownEntry, treesOf } from "../system/git/fake-trees.ts";
import { graphql, toRoute } from "./fake-graphql.ts";
import { pulls } from "./fake-pulls.ts";

export function fakeGithubRepositories(repository = new FakeRepository()): FakeGitHost {
  const routes = [...reads(repository), ...writes(repository), ...pulls(repository), ...graphql(repository)];
  const home = `/repos/${repository.name}`;
  const host = fakeHost(repository, home, routes);
  return { ...host, answer: (call) => host.answer(call.path.endsWith("/graphql") ? toRoute(home, call) : call) };
}

const rootId = (commit: FakeCommit) => treesOf(commit).get("")?.id;
const shownRef = (branch: string, sha: string) => ({ ref: `refs/heads/${branch}`, object: { type: "commit", sha } });

function shownGitCommit(one: FakeCommit) {
  const { commit, ...ids } = shownCommit(one);
  return { ...ids, ...commit, tree: { sha: rootId(one) } };
}

const reads = (git: FakeRepository): readonly Route[] => [
  [
    "GET /",
    () =>
      ok({
        id: 1,
        default_branch: git.defaultBranch,
        archived: git.isArchived,
        private: false,
        permissions: { pull: true, push: git.isWritable },
        allow_merge_commit: git.mergeMethods.includes("merge"),
        allow_rebase_merge: git.mergeMethods.includes("rebase"),
        allow_squash_merge: git.mergeMethods.includes("squash"),
      }),
  ],
  ["GET /git/ref/heads/(.+)", (name) => (git.branches.has(name) ? ok(shownRef(name, git.get(name).id)) : undefined)],
  [
    "GET /branches/(.+)",
    (name) =>
      git.find(name) &&
      ok({
        name,
        protected: git.protections.has(name),
        protection: { enabled: false, required_status_checks: { contexts: [] } },
      }),
  ],
  [
    "GET /rules/branches/(.+)",
    (name, call) => {
      const { checks = [], needsReview, needsSignatures, hasQueue } = git.protections.get(name) ?? {};
      const rules = [
        {
          type: "pull_request",
          parameters: {
            required_approving_review_count: needsReview ? 1 : 0,
            require_code_owner_review: false,
            require_last_push_approval: false,
            allowed_merge_methods: git.mergeMethods,
          },
        },
        {
          type: "required_status_checks",
          parameters: { required_status_checks: checks.map((context) => ({ context })) },
        },
        ...(needsSignatures ? [{ type: "required_signatures" }] : []),
        ...(hasQueue ? [{ type: "merge_queue" }] : []),
      ];
      return ok(pageOf(git.protections.has(name) ? rules : [], call));
    },
  ],
  ["GET /git/commits/(\\w+)", (id) => git.find(id) && ok(shownGitCommit(git.get(id)))],
  [
    "GET /git/trees/(\\w+)",
    (id) => {
      const tree = findTree(git, id);
      return tree && ok({ sha: tree.id, truncated: false, tree: tree.entries.map(shownEntry) });
    },
  ],
  [
    "GET /git/blobs/(\\w+)",
    (id) => {
      const blob = findBlob(git, id);
      return blob && ok({ encoding: "base64", content: blob.content.toString("base64").replaceAll(/.{60}/g, "$&\n") });
    },
  ],
  ["GET /zipball/(\\w+)", (id) => git.find(id) && { status: 302, headers: { location: `../legacy.zip/${id}` } }],
  ["GET /legacy.zip/(\\w+)", (id) => ({ status: 200, bytes: archiveOf(git.get(id)) })],
  [
    "GET /compare/(.+)",
    (range) => {
      const [from, to] = range.split("...").map((id) => git.find(id));
      const commits = from && to && git.between(from.id, to.id);
      return (
        commits && ok({ total_commits: commits.length, commits: commits.slice(0, 250).map(shownCommit).reverse() })
      );
    },
  ],
];

function writes(git: FakeRepository): readonly Route[] {
  const blobs = new Map<string, Buffer>();
  const withTree = (id: string) => [...git.commits.values()].findLast((one) => rootId(one) === id);
  return [
    [
      "POST /git/blobs",
      (_, { body }) => {
        const content = Buffer.from(textAt(body, "content"), "base64");
        blobs.set(objectId("blob", content), content);
        return ok({ sha: objectId("blob", content) }, 201);
      },
    ],
    // A tree is kept as a commit that no branch has.
    [
      "POST /git/trees",
      (_, { body }) => {
        const changes = listAt(body, "tree").map((one) => [
          textAt(one, "path"),
          { content: blobs.get(textAt(one, "sha")), mode: textAt(one, "mode") },
        ]);
        const base = withTree(textAt(body, "base_tree"));
        return ok({ sha: rootId(git.store(base ? [base.id] : [], Object.fromEntries(changes))) }, 201);
      },
    ],
    [
      "POST /git/commits",
      (_, { body }) => {
        const parents = listAt(body, "parents").map((one) => textAt(one));
        const removed = [...git.get(parents[0] ?? "").files.keys()].map((path) => [path, null]);
        const files = Object.fromEntries([...removed, ...(withTree(textAt(body, "tree"))?.files ?? [])]);
        return ok(
          shownGitCommit(git.store(parents, files, { message: textAt(body, "message"), author: fakeBot })),
          201,
        );
      },
    ],
    [
      "POST /git/refs",
      (_, { body }) => {
        const [name, sha] = [textAt(body, "ref").replace("refs/heads/", ""), textAt(body, "sha")];
        if (git.branches.has(name)) return failed(422, "Reference already exists");
        git.setBranch(name, sha);
        return ok(shownRef(name, sha), 201);
      },
      "commit",
    ],
    [
      "PATCH /git/refs/heads/(.+)",
      (name, { body }) => {
        const sha = textAt(body, "sha");
        if (!git.branches.has(name)) return failed(422, "Reference does not exist");
        if (at(body, "force") !== true && git.between(sha, name).length > 0)
          return failed(422, "Update is not a fast forward");
        git.setBranch(name, sha);
        return ok(shownRef(name, sha));
      },
      "commit",
    ],
    [
      "DELETE /git/refs/heads/(.+)",
      (name) => (git.deleteBranch(name) ? { status: 204 } : failed(422, "Reference does not exist")),
      "deleteBranch",
    ],
  ];
}
