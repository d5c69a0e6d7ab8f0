// The fakes of the Git hosts, filled with the contract's repository.
import assert from "node:assert/strict";
import { fakeGitea } from "../../../demo/fakes/gitea/fake.ts";
import { fakeGithubRepositories } from "../../../demo/fakes/github-repositories/fake.ts";
import { fakeGitlabRepositories } from "../../../demo/fakes/gitlab-repositories/fake.ts";
import type { FakeSystem } from "../../../demo/fakes/system/fake.ts";
import type { FakeGitHost } from "../../../demo/fakes/system/git/fake-host.ts";
import { FakeRepository } from "../../../demo/fakes/system/git/fake-repository.ts";
import type { JsonObject } from "../../../src/core/json/json.ts";
import { gitea } from "../../../src/integrations/gitea/index.ts";
import { githubRepositories } from "../../../src/integrations/github-repositories/index.ts";
import { gitlabRepositories } from "../../../src/integrations/gitlab-repositories/index.ts";
import type { AnySystem } from "../../../src/integrations/system/define.ts";
import { contractBranches, contractFiles, type GitBed } from "../../contracts/git-hosts.ts";
import { openFake, type Teardown } from "../../support/git-hosts.ts";

export const hosts: readonly (readonly [AnySystem, (repository: FakeRepository) => FakeGitHost])[] = [
  [gitea, fakeGitea],
  [githubRepositories, fakeGithubRepositories],
  [gitlabRepositories, fakeGitlabRepositories],
];

export function contractRepository(): FakeRepository {
  const git = new FakeRepository("acme/deploy", contractFiles);
  for (const branch of contractBranches) git.setBranch(branch, git.get("main").id);
  return git;
}

export async function fakeBed(t: Teardown, system: AnySystem, fake: FakeGitHost): Promise<GitBed> {
  const git = fake.repository;
  const { open } = await openFake(t, system, fake);
  return {
    open: (settings = {}) => open(settings),
    push: async (branch, path, content) => git.push(branch, { [path]: content }).id,
    // GitLab's rules hold for the whole project, so each test's rules replace those before.
    async protect(branch, rules) {
      git.protections.clear();
      git.protections.set(branch, rules);
    },
    setCheck: async (commit, name, state) => git.setCheck(commit, name, state),
    approve: async (number) =>
      void Object.assign(git.pullRequests[number - 1] ?? assert.fail(), { review: "approved" }),
    archive: async (isArchived) => void Object.assign(git, { isArchived }),
    modeOf: async (commit, path) => git.get(commit).files.get(path)?.mode,
  };
}

/** The parameters of a rule of GitHub that asks for a pull request, and for no review. */
export const noReview = {
  required_approving_review_count: 0,
  require_code_owner_review: false,
  require_last_push_approval: false,
};

export type Patches = Readonly<Record<string, object>>;

/** A fake whose answers to reads, by the end of their paths, are replaced by a list or get further fields, or fail. */
export async function patched(t: Teardown, host: string, patches: Patches, settings: JsonObject = {}) {
  const [system, fakeOf] = hosts.find(([{ name }]) => name.startsWith(host)) ?? assert.fail(host);
  const fake = fakeOf(contractRepository());
  const answer: FakeSystem["answer"] = (call) => {
    const usual = fake.answer(call);
    const [, patch] = Object.entries(patches).find(([end]) => call.path.endsWith(end)) ?? [];
    if (patch === undefined || call.method !== "GET" || Number(call.query.get("page")) > 1) return usual;
    if ("failsWith" in patch) return { status: Number(patch.failsWith), body: patch };
    return { status: 200, body: Array.isArray(patch) ? patch : { ...(usual.body as object), ...patch } };
  };
  return { git: fake.repository, port: (await openFake(t, system, { ...fake, answer }, settings)).repository };
}
