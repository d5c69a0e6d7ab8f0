// The fakes of the Git hosts, filled with the contract's repository.
import assert from "node:assert/strict";
import { fakeGitea } from "../../../demo/fakes/gitea/fake.ts";
import { fakeGithubRepositories } from "../../../demo/fakes/github-repositories/fake.ts";
import { fakeGitlabRepositories } from "../../../demo/fakes/gitlab-repositories/fake.ts";
import type { FakeGitHost } from "../../../demo/fakes/system/git/fake-host.ts";
import { FakeRepository } from "../../../demo/fakes/system/git/fake-repository.ts";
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
    protect: async (branch, rules) => void git.protections.set(branch, rules),
    setCheck: async (commit, name, state) => git.setCheck(commit, name, state),
    approve: async (number) =>
      void Object.assign(git.pullRequests[number - 1] ?? assert.fail(), { review: "approved" }),
    modeOf: async (commit, path) => git.get(commit).files.get(path)?.mode,
  };
}
