// Lets the fake Argo CD read the repository of a fake Git host.

import type { FakeRepository } from "../fakes/system/git/fake-repository.ts";
import type { HostedRepository } from "../gitops/hosted.ts";
import { repositoryUrl } from "./seed.ts";

/** Argo CD sees each push at once, as with a webhook. */
export function hostedFrom(repository: FakeRepository): HostedRepository {
  return {
    url: repositoryUrl,
    resolve: (revision) =>
      repository.find(["", "HEAD"].includes(revision) ? repository.defaultBranch : revision)?.id ?? null,
    filesAt: (commit) => new Map([...repository.get(commit).files].map(([path, file]) => [path, `${file.content}`])),
  };
}
