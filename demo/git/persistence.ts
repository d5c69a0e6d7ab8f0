// Saves the demo's repository to disk and loads it, so that a pull request and Argo CD's history outlive a restart.

import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { type FakeCommit, type FakePullRequest, FakeRepository } from "../fakes/system/git/fake-repository.ts";
import { manifestOf, manifestPath, repositoryName, services } from "./seed.ts";

interface SavedRepository {
  /** Oldest first, with the text of each file. */
  readonly commits: readonly (Omit<FakeCommit, "files"> & { readonly files: Readonly<Record<string, string>> })[];
  readonly branches: Readonly<Record<string, string>>;
  readonly pullRequests: readonly FakePullRequest[];
}

/** Without the file, a new one. */
export function loadRepository(file: string): FakeRepository {
  if (!existsSync(file))
    return new FakeRepository(repositoryName, { [manifestPath("coupons")]: manifestOf("coupons", services.coupons) });
  const { commits, branches, pullRequests } = JSON.parse(readFileSync(file, "utf8")) as SavedRepository;
  // The same commits in the same order get the same ids.
  const repository = new FakeRepository(repositoryName, commits[0]?.files);
  for (const { parents, files, message, author } of commits.slice(1))
    repository.store(parents, files, { message, author });
  for (const [branch, id] of Object.entries(branches)) repository.setBranch(branch, id);
  repository.pullRequests.push(...pullRequests);
  return repository;
}

export function saveRepository(file: string, { commits, branches, pullRequests }: FakeRepository): void {
  const saved: SavedRepository = {
    commits: [...commits.values()].map((commit) => ({
      ...commit,
      files: Object.fromEntries([...commit.files].map(([path, { content }]) => [path, `${content}`])),
    })),
    branches: Object.fromEntries(branches),
    pullRequests,
  };
  writeFileSync(`${file}.new`, JSON.stringify(saved), { mode: 0o600 });
  renameSync(`${file}.new`, file);
}
