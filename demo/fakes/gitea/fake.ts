// A fake of Gitea's API for one repository.

import { listAt, textAt } from "../../../src/core/json/json.ts";
import {
  type FakeGitHost,
  failed,
  fakeHost,
  ok,
  onPull,
  pageOf,
  type Route,
  shownCommit,
} from "../system/git/fake-host.ts";
import { type FakePullRequest, FakeRepository, fakeBot } from "../system/git/fake-repository.ts";
import { archiveOf, findBlob, findTree, shownEntry } from "../system/git/fake-trees.ts";

export function fakeGitea(repository = new FakeRepository()): FakeGitHost {
  const routes = [...reads(repository), ...writes(repository), ...pulls(repository)];
  return fakeHost(repository, `/api/v1/repos/${repository.name}`, routes);
}

const statuses = { passed: "success", pending: "pending", failed: "failure" };

const reads = (git: FakeRepository): readonly Route[] => [
  [
    "GET /",
    () =>
      ok({
        default_branch: git.defaultBranch,
        archived: git.isArchived,
        mirror: false,
        permissions: { push: git.isWritable },
        allow_merge_commits: git.mergeMethods.includes("merge"),
        allow_rebase: git.mergeMethods.includes("rebase"),
        allow_rebase_explicit: false,
        allow_squash_merge: git.mergeMethods.includes("squash"),
      }),
  ],
  [
    "GET /branches/(.+)",
    (name) => {
      const [id, rules] = [git.branches.get(name), git.protections.get(name)];
      const shown = {
        protected: rules !== undefined,
        effective_branch_protection_name: rules === undefined ? "" : name,
        required_approvals: rules?.needsReview ? 1 : 0,
        enable_status_check: rules?.checks !== undefined,
        status_check_contexts: rules?.checks ?? [],
        user_can_push: rules === undefined || Object.keys(rules).length > 0,
        user_can_merge: true,
      };
      return id === undefined ? undefined : ok({ name, commit: { id }, ...shown });
    },
  ],
  [
    "GET /branch_protections/(.+)",
    (name) => {
      const rules = git.protections.get(name);
      const { needsUpToDate = false, needsSignatures = false } = rules ?? {};
      return (
        rules &&
        ok({
          block_on_outdated_branch: needsUpToDate,
          block_on_official_review_requests: false,
          require_signed_commits: needsSignatures,
          protected_file_patterns: "",
        })
      );
    },
  ],
  ["GET /git/commits/(\\w+)", (id) => git.find(id) && ok(shownCommit(git.get(id)))],
  [
    "GET /git/trees/(\\w+)",
    (id) => {
      const tree = findTree(git, id);
      return tree
        ? ok({ tree: tree.entries.map(shownEntry), total_count: tree.entries.length })
        : failed(400, "sha not found");
    },
  ],
  [
    "GET /git/blobs/(\\w+)",
    (id) => {
      const blob = findBlob(git, id);
      return blob && ok({ content: blob.content.toString("base64") });
    },
  ],
  ["GET /archive/(\\w+)\\.zip", (id) => git.find(id) && { status: 200, bytes: archiveOf(git.get(id)) }],
  [
    "GET /commits",
    (_, call) => {
      const [from, to] = ["not", "sha"].map((key) => git.find(call.query.get(key) ?? ""));
      return from && to && ok(pageOf(git.between(from.id, to.id), call).map(shownCommit));
    },
  ],
  [
    "GET /commits/(\\w+)/status",
    (id, call) => {
      const checks = [...(git.checks.get(id) ?? [])];
      const shown = checks.map(([context, state], index) => ({ id: index + 1, context, status: statuses[state] }));
      return ok({ statuses: pageOf(shown, call) });
    },
  ],
];

const writes = (git: FakeRepository): readonly Route[] => [
  [
    "POST /branches",
    (_, { body }) => {
      const [name, start] = [textAt(body, "new_branch_name"), git.find(textAt(body, "old_ref_name"))];
      if (git.branches.has(name)) return failed(409, "The branch already exists.");
      if (start !== undefined) git.setBranch(name, start.id);
      return start && ok({ name }, 201);
    },
  ],
  ["DELETE /branches/(.+)", (name) => (git.deleteBranch(name) ? { status: 204 } : undefined), "deleteBranch"],
  [
    "POST /contents",
    (_, { body }) => {
      const [branch, files] = [textAt(body, "branch"), listAt(body, "files")];
      if (!git.branches.has(branch)) return undefined;
      if (files.some((one) => git.get(branch).files.get(textAt(one, "path"))?.id !== textAt(one, "sha")))
        return failed(422, "sha does not match");
      const changes = files.map((one) => [
        textAt(one, "path"),
        { content: Buffer.from(textAt(one, "content"), "base64") },
      ]);
      const made = git.push(branch, Object.fromEntries(changes), { message: textAt(body, "message"), author: fakeBot });
      const { commit, ...ids } = shownCommit(made);
      return ok({ commit: { ...ids, ...commit } }, 201);
    },
    "commit",
  ],
];

function shownPull(git: FakeRepository, pull: FakePullRequest) {
  const { start, hasConflict } = git.compare(pull);
  return {
    number: pull.number,
    html_url: `https://git.example.com/${git.name}/pulls/${pull.number}`,
    state: pull.state === "open" ? "open" : "closed",
    merged: pull.state === "merged",
    mergeable: !hasConflict,
    merge_base: start,
    merge_commit_sha: pull.mergedAs,
    created_at: new Date(pull.createdAtMs).toISOString(),
    head: { label: pull.branch, sha: pull.head, repo_id: 1 },
    base: { ref: pull.base, repo_id: 1 },
  };
}

const pulls = (git: FakeRepository): readonly Route[] => [
  ["GET /pulls", (_, call) => ok(pageOf(git.pullRequests.toReversed(), call).map((one) => shownPull(git, one)))],
  ["GET /pulls/(\\d+)", onPull(git, (pull) => ok(shownPull(git, pull)))],
  [
    "GET /pulls/(\\d+)/files",
    onPull(git, (pull, call) => ok(pageOf(git.compare(pull).paths, call).map((filename) => ({ filename })))),
  ],
  [
    "GET /pulls/(\\d+)/reviews",
    onPull(git, ({ review }, call) => {
      const shown = { state: review === "approved" ? "APPROVED" : "REQUEST_CHANGES", official: true, dismissed: false };
      return ok(pageOf(review === null ? [] : [shown], call));
    }),
  ],
  [
    "POST /pulls",
    (_, { body }) => {
      const [branch = "", base = "", title = "", text = ""] = ["head", "base", "title", "body"].map((key) =>
        textAt(body, key),
      );
      if (!git.branches.has(branch) || !git.branches.has(base)) return undefined;
      const pull = git.open({ branch, base, title, body: text });
      return pull === null ? failed(409, "pull request already exists") : ok(shownPull(git, pull), 201);
    },
    "open",
  ],
  [
    "PATCH /pulls/(\\d+)",
    onPull(git, (pull) => {
      if (pull.state === "merged")
        return failed(412, "cannot change state of this pull request, it was already merged");
      pull.state = "closed";
      return ok(shownPull(git, pull), 201);
    }),
    "close",
  ],
  [
    "POST /pulls/(\\d+)/update",
    onPull(git, (pull) => {
      if (git.compare(pull).hasConflict) return failed(409, "merge failed because of conflict");
      git.update(pull, "merge");
      return { status: 200, text: "" };
    }),
    "update",
  ],
  [
    "POST /pulls/(\\d+)/merge",
    onPull(git, (pull, { body }) => {
      const method = git.mergeMethods.find((one) => one === textAt(body, "Do"));
      if (pull.state !== "open" || method === undefined) return failed(405, "Not allowed to merge");
      if (git.compare(pull).hasConflict) return failed(405, "Please try again later");
      if (git.isBehind(pull))
        return failed(405, "not allowed to merge [reason: The head branch is behind the base branch]");
      if (![pull.head, ""].includes(textAt(body, "head_commit_id"))) return failed(409, "head out of date");
      const squashed = `${textAt(body, "MergeTitleField") || pull.title}\n\n${textAt(body, "MergeMessageField")}`;
      git.merge(pull, method, { author: fakeBot, ...(method === "squash" && { message: squashed }) });
      return { status: 200, text: "" };
    }),
    "merge",
  ],
];
