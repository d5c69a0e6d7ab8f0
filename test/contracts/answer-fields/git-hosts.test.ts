// Removes each field from the answers of the Git hosts in turn, and holds the clients to the fields that they demand.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readSetting } from "../../../src/core/config/settings.ts";
import type { GitServer } from "../../../src/integrations/system/git/repository.ts";
import { hostSettings } from "../../../src/integrations/system/git/settings.ts";
import { contractRepository, hosts, noReview } from "../../integrations/git/fakes.ts";
import { changeOf, deadlineMs, doneWith, given } from "../git-hosts.ts";
import { gitea, github, gitlab } from "./git-fields.ts";
import { ReplayApi } from "./replay.ts";

const preview = { ownBranch: "bot/one", message: "Scale web", paths: ["notes.txt"] };
const guarantee = "Guarantee (git): a field that an answer lacks is named, and leaves a write unknown and sent once";

/** Reads, commits, opens a pull request and merges another, all of which every host does. */
async function playCommonSteps(name: string, home: string) {
  const [system, fakeOf] = hosts.find(([host]) => host.name === name) ?? assert.fail(name);
  const git = contractRepository();
  const api = new ReplayApi(fakeOf(git), home);
  const repository = { name: git.name, mergeQueue: true, checksStartWithin: "0s" };
  const server = system.open(api, readSetting(hostSettings, { repositories: [repository] })) as GitServer;
  const port = server.repositories[0] ?? assert.fail();
  const start = git.push("main", { CODEOWNERS: "* @ana\n" }).id;

  assert.equal(await api.play(() => server.examine()), null);
  given(await api.play(() => port.head("HEAD")));
  given(await api.play(() => port.readFile(start, "CODEOWNERS")));

  const propose = async (branch: string) => {
    const { id } = doneWith(await api.play(() => port.commit(changeOf(branch, start, true), deadlineMs)));
    const request = { branch, base: "main", title: "Title", body: "" };
    return { ...doneWith(await api.play(() => port.openPullRequest(request, deadlineMs))), head: id };
  };
  const pull = await propose("bot/one");
  given(await api.play(() => port.commitsBetween(start, pull.head)));
  const direct = changeOf("moved", git.get("moved").id);
  doneWith(await api.play(() => port.commit(direct, deadlineMs)));

  git.setCheck(pull.head, "ci", "failed");
  git.protections.set("main", { checks: ["ci"], needsReview: true });
  given(await api.play(() => port.findPullRequest("bot/one")));
  given(await api.play(() => port.obstacles("main", preview)));

  git.setCheck(pull.head, "ci", "passed");
  Object.assign(git.pullRequests[0] ?? assert.fail(), { review: "approved" });
  const merge = async () => doneWith(await api.play(() => port.merge(pull.number, pull.head, deadlineMs)));
  return { api, git, port, pull, merge };
}

test(`${guarantee}, on Gitea`, async () => {
  const { api, git, port, pull, merge } = await playCommonSteps("gitea", "/api/v1/repos/acme/deploy");
  await merge();

  git.setBranch("bot/two", git.get("moved").id);
  git.open({ branch: "bot/two", base: "main", title: "Title", body: "" });
  git.push("bot/two", { "notes.txt": "ours" });
  git.push("main", { "notes.txt": "theirs" });
  assert.equal(given(await api.play(() => port.pullRequest(pull.number + 1))).blockedBy, "conflict");

  assert.deepEqual(api.findings(), gitea);
});

test(`${guarantee}, on GitLab`, async () => {
  const { api, git, port, pull, merge } = await playCommonSteps("gitlab-repositories", "/api/v4/projects/acme/deploy");
  git.protections.set("main", { hasQueue: true });
  doneWith(await api.play(() => port.enqueue(pull.number, pull.head, deadlineMs)));
  doneWith(await api.play(() => port.dequeue(pull.number)));

  git.protections.clear();
  git.setCheck(pull.head, "lint", "failed");
  assert.equal(given(await api.play(() => port.pullRequest(pull.number))).blockedBy, "failed");
  git.setCheck(pull.head, "lint", "passed");
  await merge();

  git.protections.set("main", {});
  api.extra = {
    "/personal_access_tokens/self": { scopes: ["api"] },
    "/push_rule": {
      commit_message_regex: "web",
      commit_message_negative_regex: null,
      branch_name_regex: "",
      file_name_regex: null,
    },
    "/protected_branches": [{ name: "main", merge_access_levels: [{ access_level: 50 }] }],
    "/user": { id: 5 },
    "/members/all/5": { access_level: 50 },
  };
  assert.deepEqual(await api.play(() => port.obstacles("main", preview)), []);

  assert.deepEqual(api.findings(), gitlab);
});

test(`${guarantee}, on GitHub`, async () => {
  const { api, git, port, pull, merge } = await playCommonSteps("github-repositories", "/repos/acme/deploy");
  git.protections.set("main", { hasQueue: true });
  doneWith(await api.play(() => port.enqueue(pull.number, pull.head, deadlineMs)));
  doneWith(await api.play(() => port.dequeue(pull.number)));
  assert.equal(given(await api.play(() => port.pullRequest(pull.number))).queue, "removed");

  git.protections.set("main", { needsReview: true, needsUpToDate: true });
  git.push("main", { "notes.txt": "theirs" });
  const app = { id: 1 };
  api.extra = {
    "/check-runs": { check_runs: [{ id: 1, name: "ci", conclusion: "cancelled", app, check_suite: { id: 1 } }] },
    "/check-suites": { check_suites: [{ status: "queued", app }] },
    "/status": { statuses: [{ id: 1, context: "scan", state: "success" }] },
  };
  assert.equal(given(await api.play(() => port.pullRequest(pull.number))).blockedBy, "behind");

  const review = {
    ...noReview,
    require_code_owner_review: true,
    required_reviewers: [{ minimum_approvals: 0, file_patterns: [] }],
  };
  api.extra = {
    "deploy/branches/main": {
      protected: true,
      protection: { enabled: true, required_status_checks: { contexts: ["ci"] } },
    },
    "/rules/branches/main": [
      { type: "pull_request", parameters: review },
      { type: "commit_message_pattern", parameters: { operator: "contains", pattern: "web" } },
      { type: "file_path_restriction", parameters: { restricted_file_paths: [] } },
      { type: "file_extension_restriction", parameters: { restricted_file_extensions: [] } },
      { type: "max_file_path_length", parameters: { max_file_path_length: 99 } },
    ],
    "/codeowners/errors": { errors: [{ line: 9 }] },
    "/user": { login: "bot" },
  };
  given(await api.play(() => port.obstacles("main", preview)));

  api.extra = {};
  git.protections.clear();
  await merge();

  assert.deepEqual(api.findings(), github);
});
