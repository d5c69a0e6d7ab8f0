// Tests what only one host has: GitHub's App and rules, GitLab's trains, Gitea's checks.
import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { test } from "node:test";
import { fakeGithubRepositories } from "../../../demo/fakes/github-repositories/fake.ts";
import { githubRepositories } from "../../../src/integrations/github-repositories/index.ts";
import { JsonApi } from "../../../src/integrations/https/json.ts";
import { changeOf, deadlineMs, given, propose } from "../../contracts/git-hosts.ts";
import { startTlsApi } from "../../support/tls-api.ts";
import { noReview, patched } from "./fakes.ts";

const ruled = (type: string) => ({ "/rules/branches/main": [{ type }], "deploy/branches/main": { protected: true } });
const classic = { protected: true, protection: { enabled: true, required_status_checks: { contexts: ["ci"] } } };
const pattern = { enable_status_check: true, status_check_contexts: ["ci / *"] };
const status = (context: string) => ({ statuses: [{ id: 1, context, status: "success" }] });

for (const [host, what, patches, expected] of [
  ["github", "a merge queue", ruled("merge_queue"), "rule"],
  ["github", "a classic rule's check", { "deploy/branches/main": classic }, "checks"],
  ["github", "a failed status", { "/status": { statuses: [{ id: 1, context: "ci", state: "error" }] } }, "failed"],
  ["github", "an undecided state", { "/pulls/1": { mergeable_state: "unknown" } }, "checks"],
  ["github", "a branch that is behind", { "/pulls/1": { mergeable_state: "behind" } }, "behind"],
  ["gitlab", "a merge train", { "acme/deploy": { merge_trains_enabled: true } }, "rule"],
  ["gitlab", "an unknown status", { "/merge_requests/1": { detailed_merge_status: "new_rule" } }, "review"],
  ["gitea", "an unfinished look for conflicts", { "/pulls/1": { mergeable: false } }, "checks"],
  ["gitea", "a pattern without its check", { "/branches/main": pattern, "/status": status("lint") }, "checks"],
  ["gitea", "a pattern with its check", { "/branches/main": pattern, "/status": status("ci / a/b (push)") }, null],
] as const)
  test(`${host}: ${what} blocks a pull request by ${expected}`, async (t) => {
    const { port } = await patched(t, host, patches);
    assert.equal(given(await port.pullRequest((await propose(port, "main")).number)).blockedBy, expected);
  });

const pushable = { "/branches/main": { protected: true, can_push: true } };
const owners = [{ name: "ma*", merge_access_levels: [], code_owner_approval_required: true }];

for (const [host, what, patches, expected] of [
  ["github", "a rule against force pushes", ruled("non_fast_forward"), "done"],
  ["github", "a rule that the bot does not know", ruled("new_rule"), "refused"],
  ["github", "a classic rule", { ...ruled("deletion"), "deploy/branches/main": classic }, "refused"],
  ["gitlab", "a protection that lets the bot push", pushable, "done"],
  ["gitlab", "code owners", { ...pushable, "/protected_branches": owners }, "refused"],
] as const)
  test(`${host}: with ${what}, a direct commit is ${expected}`, async (t) => {
    const { port, git } = await patched(t, host, patches);
    assert.equal((await port.commit(changeOf("main", git.get("main").id), deadlineMs)).kind, expected);
  });

test("a GitHub App asks for no more rights than it needs, and must be installed on the repository", async (t) => {
  const fake = fakeGithubRepositories();
  const repositories: object[] = [];
  const server = await startTlsApi((call) => {
    if (call.path === "/app/installations/2/access_tokens") return { status: 201, body: { token: "installed" } };
    if (call.headers.authorization !== "Bearer installed") return { status: 401 };
    return call.path === "/installation/repositories" ? { status: 200, body: { repositories } } : fake.answer(call);
  });
  t.after(() => server.stop());
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 1024 });
  const api = new JsonApi({ system: "GitHub", base: server.url, ca: server.ca, headers: {}, privateAddresses: true });
  const settings = { ...fake.settings, app: { id: 1, installation: 2, privateKeyEnv: "KEY" } };
  const port = githubRepositories.open(api, settings, () =>
    String(privateKey.export({ type: "pkcs8", format: "pem" })),
  );
  assert.match((await port.examine())?.message ?? "", /can't write to acme\/deploy/);
  repositories.push({ id: 1 });
  assert.equal(await port.examine(), null);
  const permissions = { contents: "write", pull_requests: "write", checks: "read", statuses: "read" };
  assert.deepEqual(
    server.calls.flatMap(({ body }) => body ?? []),
    [{ permissions }],
  );
});

const reviewed = (parameters: object) => ({
  ...ruled(""),
  "/rules/branches/main": [{ type: "pull_request", parameters: { ...noReview, ...parameters } }],
});
const guarded = (more: object) => ({ "/branches/main": { protected: true, can_push: false, ...more } });
const asDeveloper = { "acme/deploy": { permissions: { project_access: { access_level: 30 }, group_access: null } } };

for (const [host, what, patches, expected] of [
  ["github", "a pull request without reviews", reviewed({}), null],
  ["github", "required checks", ruled("required_status_checks"), null],
  ["github", "a required review", reviewed({ required_approving_review_count: 1 }), /requires a review/],
  ["github", "no file of code owners", reviewed({ require_code_owner_review: true }), null],
  ["github", "a review of the last push", reviewed({ require_last_push_approval: true }), /requires a review/],
  [
    "github",
    "a team's review",
    reviewed({ required_reviewers: [{ minimum_approvals: 1, file_patterns: [] }] }),
    /may need a review/,
  ],
  ["github", "a merge queue", ruled("merge_queue"), /merge queue/],
  ["github", "an unknown rule", ruled("new_rule"), /can't tell what the branch's rule “new_rule” requires/],
  ["github", "a classic rule", { "deploy/branches/main": classic }, /only an admin can read/],
  ["gitlab", "no rule", {}, null],
  ["gitlab", "a merge train", { "acme/deploy": { merge_trains_enabled: true } }, /merge trains/],
  [
    "gitlab",
    "an approval rule",
    { "/approval_rules": [{ approvals_required: 1, rule_type: "any_approver" }] },
    /requires a review/,
  ],
  ["gitlab", "no file of code owners", { "/protected_branches": owners }, null],
  ["gitlab", "maintainers only", { ...asDeveloper, ...guarded({ developers_can_merge: false }) }, /may not merge/],
  ["gitea", "required checks", guarded(pattern), null],
  ["gitea", "a required review", guarded({ required_approvals: 1 }), /requires a review/],
  ["gitea", "a list of who may merge", guarded({ user_can_merge: false }), /may not merge/],
] as const)
  test(`${host}: with ${what}, the bot ${expected ? "can't" : "can"} merge without a person`, async (t) => {
    const { port } = await patched(t, host, patches);
    const obstacle = await port.mergeObstacle("main", 600_000);
    if (expected === null) assert.equal(obstacle, null);
    else assert.match(String(obstacle), expected);
  });
