// Tests which of a host's rules are known before a commit, and which runs of GitHub's checks count.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Graphql } from "../../../src/integrations/github-repositories/graphql.ts";
import { JsonApi } from "../../../src/integrations/https/json.ts";
import { given, propose } from "../../contracts/git-hosts.ts";
import { startTlsApi } from "../../support/tls-api.ts";
import { type Patches, patched } from "./fakes.ts";

const preview = {
  ownBranch: "countersign/r-1",
  message: "Scale web\n\nReason: SHOP-1\n",
  paths: ["apps/Shop/values.yaml"],
};
const ruled = (type: string, parameters = {}, branch = "main"): Patches => ({
  [`/rules/branches/${branch}`]: [{ type, parameters }],
  "deploy/branches/main": { protected: branch === "main" },
});
const named = (operator: string, pattern: string, negate = false) =>
  ruled("branch_name_pattern", { operator, pattern, negate }, preview.ownBranch);
const worded = (pattern: string) => ruled("commit_message_pattern", { operator: "regex", pattern });
const permitted = (permissions: object) => ({ "acme/deploy": { permissions } });
const asAdmin = (rule: object) => ({
  "/branches/main": { protected: true, effective_branch_protection_name: "main" },
  "/branch_protections/main": rule,
});
const classic = { "deploy/branches/main": { protected: true, protection: { enabled: true } } };

const cases: Record<string, readonly (readonly [Patches, RegExp])[]> = {
  github: [
    [permitted({ pull: true, push: false }), /^blocked: .*may not write/],
    [{ ...ruled("required_signatures"), ...permitted({ pull: false, push: false }) }, /^$/],
    [ruled("required_signatures"), /^blocked: .*signed.*`app`/],
    [ruled("update"), /^person: the bot may not merge/],
    [
      ruled("pull_request", { required_approving_review_count: 0, allowed_merge_methods: ["none"] }),
      /^blocked: no merge method/,
    ],
    [named("starts_with", "feature/"), /^blocked: a branch's name must start with “feature\/”.*`branchTemplate`/],
    [named("contains", "sign", true), /^blocked: a branch's name must not contain/],
    [named("ends_with", "r-1"), /^$/],
    [ruled("creation", {}, preview.ownBranch), /^unknown: .*may create/],
    [worded("^(feat|chore): "), /^blocked: a commit's message must match.*`titleTemplate`/],
    [worded("[A-Z]+-\\d+"), /^$/],
    [worded("(?<=a)*+("), /^unknown: the bot can't apply/],
    [ruled("file_path_restriction", { restricted_file_paths: ["apps/**/*"] }), /^blocked: .*apps\/Shop\/values.yaml/],
    [ruled("file_extension_restriction", { restricted_file_extensions: ["*.exe"] }), /^$/],
    [ruled("max_file_path_length", { max_file_path_length: 10 }), /^blocked/],
    [classic, /^unknown: .*classic protection rule/],
  ],
  gitlab: [
    [permitted({ project_access: { access_level: 20 } }), /^blocked: .*may not write/],
    [permitted({ project_access: null }), /^$/],
    [{ "/personal_access_tokens/self": { scopes: ["read_api"] } }, /^blocked: .*scope `api`/],
    [
      { "/push_rule": { commit_message_regex: "^Reason: ", branch_name_regex: "", reject_unsigned_commits: true } },
      /^$/,
    ],
    [{ "/push_rule": { commit_message_negative_regex: "SHOP" } }, /^blocked: a commit's message must not match/],
    [{ "/push_rule": { branch_name_regex: "^feature/" } }, /^blocked: a branch's name/],
    [{ "/push_rule": { file_name_regex: "\\.yaml$" } }, /^blocked: a rule forbids/],
    [{ "/push_rule": { reject_non_dco_commits: true } }, /^blocked: .*Signed-off-by/],
    [{ "acme/deploy": { merge_method: "ff" } }, /^wait: .*`rebase: true`/],
  ],
  gitea: [
    [permitted({ push: false }), /^blocked: .*may not write/],
    [{ "acme/deploy": { mirror: true } }, /^blocked: .*mirror/],
    [asAdmin({ protected_file_patterns: "*.md; apps/**/*.yaml" }), /^blocked: a rule forbids/],
    [asAdmin({ protected_file_patterns: "apps/*;apps/shop/*" }), /^$/],
    [{ ...asAdmin({ require_signed_commits: true }), "/signing-key.pub": {} }, /^$/],
  ],
};

/** One server for many cases: the fake reads the patches at each call. */
function replace(patches: Record<string, object>, next: Patches): void {
  for (const key of Object.keys(patches)) delete patches[key];
  Object.assign(patches, next);
}

for (const [host, rows] of Object.entries(cases))
  test(`${host}: each rule that can be read is an obstacle, with its way out, only if it hinders this commit`, async (t) => {
    const patches = {};
    const { port } = await patched(t, host, patches);
    for (const [next, expected] of rows) {
      replace(patches, next);
      const found = given(await port.obstacles("main", preview));
      assert.match(
        found.map(({ kind, message, hint }) => `${kind}: ${message}. ${hint}`).join("\n"),
        expected,
        JSON.stringify(next),
      );
    }
  });

test("github: the review and the merge queue of a classic rule are known", async (t) => {
  const { port, git } = await patched(t, "github", { ...classic, "/rules/branches/main": [] });
  git.protections.set("main", { needsReview: true, hasQueue: true });
  assert.deepEqual(
    given(await port.obstacles("main")).map(({ kind }) => kind),
    ["person", "blocked"],
  );
});

const run = (id: number, conclusion: string, app = 1) => ({ id, name: "ci", conclusion, app: { id: app } });
const runs = (...listed: object[]) => ({ "/check-runs": { check_runs: listed } });
const suite = (status: string, app = 1) => ({ "/check-suites": { check_suites: [{ status, app: { id: app } }] } });
const statuses = [
  { id: 2, context: "ci", state: "success" },
  { id: 1, context: "ci", state: "failure" },
];

test("github: the newest run of each app and name counts, and a cancelled one waits while its app is busy", async (t) => {
  const patches = {};
  const { port } = await patched(t, "github", patches);
  const { number } = await propose(port, "main");
  for (const [next, expected] of [
    [runs(run(2, "success"), run(1, "cancelled")), null],
    [{ ...runs(run(1, "failure"), run(2, "success")), "/pulls/1": { mergeable_state: "unstable" } }, null],
    [{ ...runs(run(2, "success")), "/pulls/1": { mergeable_state: "unstable" } }, "checks"],
    [runs(run(1, "success"), run(2, "failure")), "failed"],
    [runs(run(1, "failure"), run(2, "success", 2)), "failed"],
    [{ ...runs(run(1, "failure")), "/status": { statuses } }, "failed"],
    [{ "/status": { statuses } }, null],
    [{ ...runs(run(1, "cancelled")), ...suite("queued") }, "checks"],
    [{ ...runs(run(1, "cancelled")), ...suite("queued", 2) }, "failed"],
  ] as const) {
    replace(patches, next);
    assert.equal(given(await port.pullRequest(number)).blockedBy, expected, JSON.stringify(next));
  }
});

test("github: a job does not hide one with its name in another workflow, unless GitHub takes it for its rerun", async (t) => {
  const patches = {};
  const { port } = await patched(t, "github", patches);
  const { number } = await propose(port, "main");
  const inSuite = (id: number, conclusion: string) => ({ ...run(id, conclusion), check_suite: { id } });
  for (const [earlier, state, expected] of [
    ["failure", "unstable", "failed"],
    ["", "unstable", "checks"],
    ["cancelled", "unstable", null],
    ["failure", "clean", null],
  ] as const) {
    replace(patches, { ...runs(inSuite(1, earlier), inSuite(2, "success")), "/pulls/1": { mergeable_state: state } });
    assert.equal(given(await port.pullRequest(number)).blockedBy, expected, `${earlier}, ${state}`);
  }
});

test("github: a check that fails while the pull request is queued counts, and one that runs does not", async (t) => {
  const { port, git } = await patched(t, "github", {}, { mergeQueue: true });
  git.protections.set("main", { hasQueue: true });
  const { number, head } = await propose(port, "main");
  assert.equal((await port.enqueue(number, head, 15_000)).kind, "done");
  for (const [state, expected] of [
    ["pending", null],
    ["failed", "failed"],
  ] as const) {
    git.setCheck(head, "scan", state);
    const { blockedBy, queue } = given(await port.pullRequest(number));
    assert.deepEqual([blockedBy, queue], [expected, "queued"]);
  }
});

test("gitlab: no rebase without its setting, and no job passes by being skipped after an ignored one", async (t) => {
  const patches = {};
  const { port, git } = await patched(t, "gitlab", patches, { ignoreChecks: ["lint"] });
  const { number, head } = await propose(port, "main");
  git.setCheck(head, "lint", "failed");
  replace(patches, {
    "/statuses": [
      { name: "lint", status: "failed" },
      { name: "test", status: "skipped" },
    ],
  });
  assert.match(given(await port.pullRequest(number)).statusText, /^test\./);
  replace(patches, { "/merge_requests/1": { detailed_merge_status: "need_rebase" } });
  assert.match(given(await port.pullRequest(number)).statusText, /only with `rebase: true`/);
});

test("github: Enterprise Server is asked at /api/graphql", async (t) => {
  const server = await startTlsApi(() => ({ status: 404 }));
  t.after(() => server.stop());
  const base = `${server.url}/api/v3`;
  const api = new JsonApi({ system: "GitHub", base, ca: server.ca, headers: {}, privateAddresses: true });
  const graphql = new Graphql({ api, name: "acme/deploy", credential: { client: async () => api } } as never);
  assert.deepEqual([await graphql.find("query", {}), server.calls.map(({ path }) => path)], [null, ["/api/graphql"]]);
});
