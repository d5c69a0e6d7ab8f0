// Removes each field from the answers about workflows, issues, teams and tokens in turn, as `git-hosts.test.ts` does.
import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { test } from "node:test";
import { fakeGitHub } from "../../../demo/fakes/github/fake.ts";
import { fakeGithubActions } from "../../../demo/fakes/github-actions/fake.ts";
import { fakeGithubIssues } from "../../../demo/fakes/github-issues/fake.ts";
import { fakeGitlabIssues } from "../../../demo/fakes/gitlab-issues/fake.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { github } from "../../../src/integrations/github/index.ts";
import { repositoryClient } from "../../../src/integrations/github-actions/client.ts";
import { listUndeployedCommits } from "../../../src/integrations/github-actions/commits.ts";
import { dispatchEffect } from "../../../src/integrations/github-actions/dispatch.ts";
import { run as runVerb } from "../../../src/integrations/github-actions/run.ts";
import { readJobs, readRun, readRuns, resolveCommit } from "../../../src/integrations/github-actions/runs.ts";
import { system as actions } from "../../../src/integrations/github-actions/system.ts";
import { listWaitingDeployments } from "../../../src/integrations/github-actions/waiting.ts";
import { githubIssues } from "../../../src/integrations/github-issues/index.ts";
import { gitlabIssues } from "../../../src/integrations/gitlab-issues/index.ts";
import { appCredential } from "../../../src/integrations/system/github-app.ts";
import { given } from "../git-hosts.ts";
import * as expected from "./other-fields.ts";
import { ReplayApi } from "./replay.ts";

test("GitHub Actions: a missing field is named, and leaves a dispatch unknown and sent once", async () => {
  const fake = fakeGithubActions();
  const api = new ReplayApi(fake, "/repos/acme/shop");
  const port = actions.open(api, fake.settings);
  const repo = repositoryClient(port, "acme/shop");
  assert.equal(await api.play(() => actions.examine(port)), null);

  const run = given(await api.play(() => readRun(repo, 104)));
  given(await api.play(() => readRuns(repo, undefined, {})));
  given(await api.play(() => readJobs({ repo, run })));
  given(await api.play(() => listWaitingDeployments({ repo, run })));
  given(await api.play(() => listUndeployedCommits({ repo, run }, "production")));
  given(await api.play(() => resolveCommit(repo, "refs/tags/v1.4.1")));

  const systems = { instances: () => [{ system: actions.name, name: "one", title: "Host", clusters: [], port }] };
  const args = { workflow: "deploy.yml", inputs: "version=1" };
  given(await api.play(async () => runVerb.observe?.({ systems } as never, args, {} as never)));

  const effect = dispatchEffect(repo, { workflow: "ci.yml", ref: "refs/heads/main", commit: run.sha }, "r-abc1234-0");
  assert.equal((await api.play(() => effect.send(30_000, 0))).kind, "done");

  assert.deepEqual(api.findings(), expected.actions);
});

for (const [system, fake, home, fields] of [
  [githubIssues, fakeGithubIssues(), "/repos/acme/shop", expected.githubIssues],
  [gitlabIssues, fakeGitlabIssues(), "/api/v4/projects/acme/shop", expected.gitlabIssues],
] as const)
  test(`${system.title}: a missing field is named, and leaves a new ticket unknown and sent once`, async () => {
    const api = new ReplayApi(fake, home);
    const tracker = system.open(api, fake.settings);
    const draft = { title: "test the restore", lines: [], marker: "csinc1n1tabc" };

    assert.equal(await api.play(() => tracker.examine()), null);
    await api.play(() => tracker.create(draft));
    const ticket = given(await api.play(() => tracker.find(draft.marker, 0))) ?? assert.fail();
    assert.equal(await api.play(() => tracker.isClosed(ticket)), false);

    assert.deepEqual(api.findings(), fields);
  });

test("GitHub's teams: a missing field is named, and leaves an added member unknown", async () => {
  const fake = fakeGitHub();
  const api = new ReplayApi(fake, "/orgs/example-org");
  const target = github.open(api, fake.settings);
  const ana = { id: "101", name: "ana" };
  fake.children.add("ana");

  assert.equal((await api.play(() => target.add(ana, "breakers", 8_000))).kind, "done");
  given(await api.play(() => target.observe(ana, "breakers")));

  assert.deepEqual(api.findings(), expected.teams);
});

test("a GitHub App's token that is missing or unusable is named, and not shown", async () => {
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 1024 });
  const app = {
    id: 1,
    installation: 2,
    privateKeyEnv: "KEY",
    pem: String(privateKey.export({ type: "pkcs8", format: "pem" })),
  };
  for (const [body, problem] of [
    [{}, "is missing"],
    [{ token: "s3cr3t with spaces" }, "has an unexpected value"],
  ] as const) {
    const api = new ReplayApi({ answer: () => ({ status: 201, body }) }, "");
    const refusal = await appCredential(api, app, () => 0).client();

    assert.ok(isRefusal(refusal));
    assert.equal(refusal.message, `Host cannot be asked: its answer is not understood (the field token ${problem}).`);
    assert.doesNotMatch(JSON.stringify(refusal), /s3cr3t/);
  }
});
