// The merge requests and pipelines of the fake GitLab.

import { at, textAt } from "../../../src/core/json/json.ts";
import { failed, ok, onPull, pageOf, type Route } from "../system/git/fake-host.ts";
import { type FakePullRequest, type FakeRepository, fakeBot } from "../system/git/fake-repository.ts";

function listed(git: FakeRepository, pull: FakePullRequest) {
  const lacking = { checks: "ci_must_pass", review: "not_approved" };
  const lacks = git.lacks(pull);
  const reviewed = pull.review === "changes" ? "requested_changes" : git.isBehind(pull) ? "need_rebase" : "mergeable";
  return {
    iid: pull.number,
    web_url: `https://gitlab.example.com/${git.name}/-/merge_requests/${pull.number}`,
    state: pull.state === "open" ? "opened" : pull.state,
    sha: pull.head,
    target_branch: pull.base,
    source_project_id: 1,
    target_project_id: 1,
    created_at: new Date(pull.createdAtMs).toISOString(),
    detailed_merge_status: git.compare(pull).hasConflict ? "conflict" : lacks === null ? reviewed : lacking[lacks],
    merge_when_pipeline_succeeds: false,
    merge_commit_sha: null,
    squash_commit_sha: null,
    ...(pull.mergedAs && {
      [git.get(pull.mergedAs).parents.length > 1 ? "merge_commit_sha" : "squash_commit_sha"]: pull.mergedAs,
    }),
  };
}

function shown(git: FakeRepository, pull: FakePullRequest) {
  const states = [...(git.checks.get(pull.head)?.values() ?? [])];
  const status = states.includes("failed") ? "failed" : states.includes("pending") ? "running" : "success";
  return {
    ...listed(git, pull),
    ...(states.length > 0 && { head_pipeline: { id: pull.number, sha: pull.head, ref: pull.branch, status } }),
  };
}

const jobStates = { passed: "success", pending: "running", failed: "failed" };
const isOnTrain = ({ state, queue }: FakePullRequest): boolean => state === "open" && queue === "queued";
const carOf = ({ number, base }: FakePullRequest) => ({ id: number, target_branch: base, status: "fresh" });

const trains = (git: FakeRepository): readonly Route[] => [
  [
    "GET /merge_trains/merge_requests/(\\d+)",
    onPull(git, (pull) => (isOnTrain(pull) ? ok(carOf(pull)) : failed(404, "404 Not found"))),
  ],
  [
    "POST /merge_trains/merge_requests/(\\d+)",
    onPull(git, (pull, { body }) => {
      if (![pull.head, ""].includes(textAt(body, "sha")))
        return failed(409, "SHA does not match HEAD of source branch");
      if (pull.state !== "open") return failed(400, "Failed to merge");
      pull.queue = "queued";
      return ok([carOf(pull)], 201);
    }),
    "enqueue",
  ],
  [
    "POST /merge_requests/(\\d+)/cancel_merge_when_pipeline_succeeds",
    onPull(git, (pull) => {
      if (!isOnTrain(pull)) return ok({ status: "error", message: "Can't cancel the automatic merge" }, 201);
      pull.queue = "removed";
      return ok({ status: "success" }, 201);
    }),
    "dequeue",
  ],
];

export const mergeRequests = (git: FakeRepository): readonly Route[] => [
  ...trains(git),
  [
    "GET /repository/commits/(\\w+)/statuses",
    (id, call) => {
      const jobs = [...(git.checks.get(id) ?? [])].map(([name, state], index) => ({
        id: index + 1,
        name,
        status: jobStates[state],
        allow_failure: false,
      }));
      return ok(pageOf(jobs, call));
    },
  ],
  [
    "PUT /merge_requests/(\\d+)/rebase",
    onPull(git, (pull) => {
      if (!git.compare(pull).hasConflict) git.update(pull, "rebase");
      return ok({ rebase_in_progress: true }, 202);
    }),
    "update",
  ],
  [
    "GET /merge_requests",
    (_, call) => {
      const own = git.pullRequests.filter(({ branch }) => branch === call.query.get("source_branch"));
      return ok(pageOf(own.reverse(), call).map((one) => listed(git, one)));
    },
  ],
  ["GET /merge_requests/(\\d+)", onPull(git, (pull) => ok(shown(git, pull)))],
  [
    "POST /merge_requests",
    (_, { body }) => {
      const keys = ["source_branch", "target_branch", "title", "description"];
      const [branch = "", base = "", title = "", text = ""] = keys.map((key) => textAt(body, key));
      if (!git.branches.has(branch) || !git.branches.has(base)) return failed(400, "The branch does not exist");
      const pull = git.open({ branch, base, title, body: text });
      return pull === null ? failed(409, "Another open merge request already exists") : ok(shown(git, pull), 201);
    },
    "open",
  ],
  [
    "PUT /merge_requests/(\\d+)",
    onPull(git, (pull) => {
      if (pull.state === "open") pull.state = "closed";
      return ok(shown(git, pull));
    }),
    "close",
  ],
  [
    "PUT /merge_requests/(\\d+)/merge",
    onPull(git, (pull, { body }) => {
      const method = at(body, "squash") === true ? "squash" : "merge";
      if (pull.state !== "open" || git.compare(pull).hasConflict || !git.mergeMethods.includes(method))
        return failed(405, "405 Method Not Allowed");
      if (![pull.head, ""].includes(textAt(body, "sha")))
        return failed(409, "SHA does not match HEAD of source branch");
      git.merge(pull, method, {
        author: fakeBot,
        ...(method === "squash" && { message: textAt(body, "squash_commit_message") || pull.title }),
      });
      return ok(shown(git, pull));
    }),
    "merge",
  ],
];
