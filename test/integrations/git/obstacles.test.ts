// Tests which of a host's rules are known before a commit, and which runs of GitHub's checks count.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Graphql } from "../../../src/integrations/github-repositories/graphql.ts";
import { JsonApi } from "../../../src/integrations/https/json.ts";
import { given, propose } from "../../contracts/git-hosts.ts";
import { startTlsApi } from "../../support/tls-api.ts";
import { noReview, type Patches, patched } from "./fakes.ts";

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
const inRole = (access_level: number) => permitted({ project_access: { access_level }, group_access: null });
const asAdmin = (rule: object) => ({
  "/branches/main": { protected: true, effective_branch_protection_name: "main" },
  "/branch_protections/main": {
    protected_file_patterns: "",
    require_signed_commits: false,
    block_on_official_review_requests: false,
    block_on_outdated_branch: false,
    ...rule,
  },
});
const classic = { "deploy/branches/main": { protected: true, protection: { enabled: true } } };

const denied = (message: string) => ({ failsWith: 403, message });
const bypassing = (mode: string) => ({
  ...ruled(""),
  "/rules/branches/main": [{ type: "pull_request", ruleset_id: 7 }],
  "/rulesets/7": { current_user_can_bypass: mode },
});
const reviewed = (parameters: object) => ruled("pull_request", { ...noReview, ...parameters });
const byTeam = (minimum_approvals: number, ...file_patterns: string[]) =>
  reviewed({ required_reviewers: [{ minimum_approvals, file_patterns }] });
const mergedBy = (access_level: number, ...merge_access_levels: object[]) => ({
  ...inRole(access_level),
  "/branches/main": { protected: true, can_push: false, developers_can_merge: false },
  "/protected_branches": [{ name: "m*", merge_access_levels }],
  "/user": { id: 5 },
});
const approvedBy = (rule: object) => ({
  "/approval_rules": [{ approvals_required: 1, rule_type: "any_approver", ...rule }],
});
const pushRule = (rule: object) => ({
  "/push_rule": {
    commit_message_regex: null,
    commit_message_negative_regex: null,
    branch_name_regex: null,
    file_name_regex: null,
    ...rule,
  },
});

const cases: Record<string, readonly (readonly [Patches, RegExp])[]> = {
  github: [
    [{ "/check-runs": denied("Resource not accessible") }, /^blocked: .*“Checks: read”.*fine-grained/],
    [{ "/status": denied("Resource not accessible") }, /^blocked: .*“Commit statuses: read”/],
    [{ "/check-runs": denied("API rate limit exceeded") }, /^$/],
    [bypassing("exempt"), /may need a review.*bypass/],
    [bypassing("never"), /must also approve/],
    [byTeam(1, "apps/**/*.yaml"), /must also approve/],
    [byTeam(1, "*", "!apps/**"), /^$/],
    [byTeam(0, "*"), /^$/],
    [permitted({ pull: true, push: false }), /^blocked: .*may not write/],
    [{ ...ruled("required_signatures"), ...permitted({ pull: false, push: false }) }, /^$/],
    [ruled("required_signatures"), /^blocked: .*signed.*`app`/],
    [ruled("update"), /^person: the bot may not merge/],
    [ruled("pull_request", { ...noReview, allowed_merge_methods: ["none"] }), /^blocked: no merge method/],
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
    [mergedBy(30, { access_level: 40 }), /may not merge/],
    [mergedBy(40, { access_level: 0 }, { access_level: 40, user_id: 6 }), /may not merge/],
    [mergedBy(30, { access_level: 40, user_id: 5 }), /^$/],
    [mergedBy(0, { access_level: 40 }), /can't tell whether it may merge/],
    [{ ...mergedBy(0, { access_level: 40 }), "/members/all/5": { access_level: 40 } }, /^$/],
    [mergedBy(30, { access_level: null, group_id: 9 }), /can't tell whether it may merge/],
    [{ ...mergedBy(30, { access_level: null, group_id: 9 }), "/groups/9/members/5": {} }, /^$/],
    [approvedBy({ rule_type: "report_approver" }), /may need a review/],
    [approvedBy({ rule_type: "regular", eligible_approvers: [] }), /may need a review/],
    [approvedBy({ applies_to_all_protected_branches: true }), /^$/],
    [inRole(20), /^blocked: .*may not write/],
    [permitted({ project_access: null, group_access: null }), /^$/],
    [{ "/personal_access_tokens/self": { scopes: ["read_api"] } }, /^blocked: .*scope `api`/],
    [pushRule({ commit_message_regex: "^Reason: ", branch_name_regex: "", reject_unsigned_commits: true }), /^$/],
    [pushRule({ commit_message_negative_regex: "SHOP" }), /^blocked: a commit's message must not match/],
    [pushRule({ branch_name_regex: "^feature/" }), /^blocked: a branch's name/],
    [pushRule({ file_name_regex: "\\.yaml$" }), /^blocked: a rule forbids/],
    [pushRule({ reject_non_dco_commits: true }), /^blocked: .*Signed-off-by/],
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

const codeOwners = {
  github: {
    rule: {
      ...reviewed({ require_code_owner_review: true }),
      "/user": { login: "bot" },
      "/errors": { errors: [{ line: 3 }] },
    },
    must: ["* @a", "\uFEFF*.yaml @a # all\r\n", "Shop/ @a", "/apps @a @bot", "apps/**/v?lues.* a@b.example"],
    may: ["* @Bot", "\n\n* @gone"],
    none: ["/Shop/ @a\napps/* @a\nshop/ @a\nShop/values.yaml @a", "* @a\n/apps/Shop  # @b", "# * @a"],
  },
  gitlab: {
    rule: { "/protected_branches": [{ name: "main", merge_access_levels: [], code_owner_approval_required: true }] },
    must: ["Shop/values.yaml @a", "[Apps][2] @a\n/apps/", "* @a\n[Other]\n!*.yaml"],
    may: ["/apps/[A-Z]hop/ @a"],
    none: ["/apps @a\n/apps/* @a", "^[Apps]\n* @a", "!*.yaml\n* @a"],
  },
  gitea: {
    rule: asAdmin({ block_on_official_review_requests: true }),
    must: [],
    may: ["apps/.* @a"],
    none: ["!apps/.* @a"],
  },
};

test("Guarantee (git): A plan promises a code owner's review only for files with an owner, and the automatic undo agrees", async (t) => {
  for (const [host, { rule, ...files }] of Object.entries(codeOwners)) {
    const { port, git } = await patched(t, host, rule);
    for (const [expected, texts] of Object.entries(files))
      for (const text of texts) {
        git.push("main", { CODEOWNERS: text });
        const [found] = given(await port.obstacles("main", preview));
        assert.equal(found ? /must|may/.exec(found.message + found.hint)?.[0] : "none", expected, `${host}: ${text}`);
        assert.equal(await port.mergeObstacle("main", 600_000, preview.paths), found?.message ?? null);
      }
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

const run = (id: number, conclusion: string, app = 1) => ({
  id,
  name: "ci",
  conclusion,
  app: { id: app },
  check_suite: null,
});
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
      { id: 1, name: "lint", status: "failed", allow_failure: false },
      { id: 2, name: "test", status: "skipped", allow_failure: false },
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
  assert.deepEqual(
    [await graphql.find((z) => z.unknown(), "query", {}), server.calls.map(({ path }) => path)],
    [null, ["/api/graphql"]],
  );
});
