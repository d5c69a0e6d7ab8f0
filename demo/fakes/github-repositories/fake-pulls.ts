// The pull requests and checks of the fake GitHub.

import { textAt } from "../../../src/core/json/json.ts";
import { failed, ok, onPull, pageOf, type Route } from "../system/git/fake-host.ts";
import { type FakePullRequest, type FakeRepository, fakeBot } from "../system/git/fake-repository.ts";
import { nodeId } from "./fake-graphql.ts";

const conclusions = { passed: "success", pending: null, failed: "failure" };

function listed(git: FakeRepository, pull: FakePullRequest) {
  return {
    number: pull.number,
    node_id: nodeId(pull),
    html_url: `https://github.example.com/${git.name}/pull/${pull.number}`,
    state: pull.state === "open" ? "open" : "closed",
    merge_commit_sha: pull.mergedAs ?? "f".repeat(40),
    created_at: new Date(pull.createdAtMs).toISOString(),
    head: { ref: pull.branch, sha: pull.head, repo: { id: 1 } },
    base: { ref: pull.base, repo: { id: 1 } },
  };
}

function shown(git: FakeRepository, pull: FakePullRequest) {
  const isBlocked = git.lacks(pull) !== null || pull.review === "changes";
  const isStable = [...(git.checks.get(pull.head)?.values() ?? [])].every((check) => check === "passed");
  const mergeable = git.isBehind(pull) ? "behind" : isBlocked ? "blocked" : isStable ? "clean" : "unstable";
  const state = git.compare(pull).hasConflict ? "dirty" : mergeable;
  return { ...listed(git, pull), draft: false, merged: pull.state === "merged", mergeable_state: state };
}

export const pulls = (git: FakeRepository): readonly Route[] => [
  ["GET /commits/(\\w+)/status", () => ok({ statuses: [] })],
  [
    "GET /commits/(\\w+)/check-runs",
    (id, call) => {
      // A later run of a check is its rerun, in the same suite. The earlier ones stay listed.
      const runs = git.runs.flatMap(({ commit, name, state }, index) =>
        commit === id
          ? [{ id: index + 1, name, conclusion: conclusions[state], app: { id: 1 }, check_suite: { id: 1 } }]
          : [],
      );
      return ok({ check_runs: pageOf(runs.reverse(), call) });
    },
  ],
  [
    "GET /pulls",
    (_, call) => {
      const own = git.pullRequests.filter(({ branch }) => call.query.get("head")?.endsWith(`:${branch}`));
      return ok(pageOf(own.reverse(), call).map((one) => listed(git, one)));
    },
  ],
  ["GET /pulls/(\\d+)", onPull(git, (pull) => ok(shown(git, pull)))],
  [
    "POST /pulls",
    (_, { body }) => {
      const [branch = "", base = "", title = "", text = ""] = ["head", "base", "title", "body"].map((key) =>
        textAt(body, key),
      );
      if (!git.branches.has(branch) || !git.branches.has(base)) return failed(422, "Validation Failed");
      const pull = git.open({ branch, base, title, body: text });
      const errors = [{ code: "custom", message: `A pull request already exists for ${branch}.` }];
      return pull === null ? ok({ message: "Validation Failed", errors }, 422) : ok(shown(git, pull), 201);
    },
    "open",
  ],
  [
    "PATCH /pulls/(\\d+)",
    onPull(git, (pull) => {
      if (pull.state === "open") pull.state = "closed";
      return ok(shown(git, pull));
    }),
    "close",
  ],
  [
    "PUT /pulls/(\\d+)/merge",
    onPull(git, (pull, { body }) => {
      const method = git.mergeMethods.find((one) => one === textAt(body, "merge_method"));
      if (pull.state !== "open" || method === undefined || git.compare(pull).hasConflict)
        return failed(405, "Pull Request is not mergeable");
      if (![pull.head, ""].includes(textAt(body, "sha")))
        return failed(409, "Head branch was modified. Review and try the merge again.");
      const squashed = `${textAt(body, "commit_title") || pull.title}\n\n${textAt(body, "commit_message")}`;
      return ok({
        merged: true,
        sha: git.merge(pull, method, { author: fakeBot, ...(method === "squash" && { message: squashed }) }).id,
      });
    }),
    "merge",
  ],
];
