// Tests what only one host has: GitHub's App and rules, GitLab's trains, Gitea's checks.
import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { type TestContext, test } from "node:test";
import { fakeGithubRepositories } from "../../../demo/fakes/github-repositories/fake.ts";
import type { FakeSystem } from "../../../demo/fakes/system/fake.ts";
import { githubRepositories } from "../../../src/integrations/github-repositories/index.ts";
import { JsonApi } from "../../../src/integrations/https/json.ts";
import { changeOf, deadlineMs, given, propose } from "../../contracts/git-hosts.ts";
import { openFake } from "../../support/git-hosts.ts";
import { startTlsApi } from "../../support/tls-api.ts";
import { contractRepository, hosts } from "./fakes.ts";

type Patches = Readonly<Record<string, object>>;

/** A fake whose answers to reads, by the end of their paths, are replaced by a list or get further fields. */
async function patched(t: TestContext, host: string, patches: Patches) {
  const [system, fakeOf] = hosts.find(([{ name }]) => name.startsWith(host)) ?? assert.fail(host);
  const fake = fakeOf(contractRepository());
  const answer: FakeSystem["answer"] = (call) => {
    const usual = fake.answer(call);
    const [, patch] = Object.entries(patches).find(([end]) => call.path.endsWith(end)) ?? [];
    if (patch === undefined || call.method !== "GET" || Number(call.query.get("page")) > 1) return usual;
    return { status: 200, body: Array.isArray(patch) ? patch : { ...(usual.body as object), ...patch } };
  };
  return { git: fake.repository, port: (await openFake(t, system, { ...fake, answer })).repository };
}

const ruled = (type: string) => ({ "/rules/branches/main": [{ type }], "deploy/branches/main": { protected: true } });
const classic = { protected: true, protection: { enabled: true, required_status_checks: { contexts: ["ci"] } } };
const pattern = { enable_status_check: true, status_check_contexts: ["ci / *"] };
const status = (context: string) => ({ statuses: [{ context, status: "success" }] });

for (const [host, what, patches, expected] of [
  ["github", "a merge queue", ruled("merge_queue"), "failed"],
  ["github", "a classic rule's check", { "deploy/branches/main": classic }, "checks"],
  ["github", "a failed status", { "/status": { statuses: [{ context: "ci", state: "error" }] } }, "failed"],
  ["github", "an undecided state", { "/pulls/1": { mergeable_state: "unknown" } }, "checks"],
  ["github", "a branch that is behind", { "/pulls/1": { mergeable_state: "behind" } }, "conflict"],
  ["gitlab", "a merge train", { "acme/deploy": { merge_trains_enabled: true } }, "failed"],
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
const owners = [{ name: "ma*", code_owner_approval_required: true }];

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
