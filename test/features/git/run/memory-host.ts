// The port to a Git repository, answered from memory. A test replaces single methods to stage an answer.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { FakePullRequest, FakeRepository } from "../../../../demo/fakes/system/git/fake-repository.ts";
import type { GitRepository, HostAnswer, PullRequest } from "../../../../src/core/ports/git.ts";

export const repositoryUrl = "https://git.example/acme/deploy";
export const mergeWithinMs = 600_000;

export type MemoryHost = { -readonly [Key in keyof GitRepository]: GitRepository[Key] } & {
  /** The writes that it has carried out. */
  readonly writes: string[];
};

export function memoryHost(git: FakeRepository): MemoryHost {
  const writes: string[] = [];
  const done = <T>(write: string, value: T): HostAnswer<T> => {
    writes.push(write);
    return { kind: "done", value };
  };
  const numbered = (number: number) => git.pullRequests[number - 1] as FakePullRequest;
  const shown = ({ queue, ...pull }: FakePullRequest): PullRequest => ({
    ...pull,
    url: `${repositoryUrl}/pulls/${pull.number}`,
    blockedBy: pull.state !== "open" ? null : git.isBehind(pull) ? "behind" : git.lacks(pull),
    statusText: "ci",
    ...(git.protections.get(pull.base)?.hasQueue && pull.state === "open" && { queue: queue ?? "outside" }),
  });
  return {
    writes,
    system: "gitea",
    identity: "https://git.example",
    clusters: [],
    settings: {
      name: git.name,
      delivery: "pullRequest",
      branches: [],
      mergeWithinMs,
      checksStartWithinMs: 0,
      allowedRemotes: [],
      places: [],
    },
    matches: (url) => url === repositoryUrl,
    commitUrl: (id) => `${repositoryUrl}/commit/${id}`,
    async head(name) {
      const branch = name || git.defaultBranch;
      const commit = git.branches.get(branch);
      return commit === undefined ? null : { branch, commit };
    },
    async withTree(commit, use) {
      const directory = mkdtempSync(join(tmpdir(), "countersign-"));
      for (const [path, { content }] of git.get(commit).files) {
        mkdirSync(dirname(join(directory, path)), { recursive: true });
        writeFileSync(join(directory, path), content);
      }
      return use(directory).finally(() => rmSync(directory, { recursive: true }));
    },
    readFile: async (commit, path) => git.read(commit, path),
    commitsBetween: async (from, to) => ({ commits: git.between(from, to), isComplete: true }),
    async changedFiles(from, to) {
      const [before, after] = [git.get(from).files, git.get(to).files];
      return [...new Set([...before.keys(), ...after.keys()])].flatMap((path) => {
        const [old, now] = [before.get(path), after.get(path)];
        const isEdited = old?.mode === now?.mode;
        return isEdited && old?.id === now?.id ? [] : [{ path, isEdited }];
      });
    },
    obstacles: async () => [],
    mergeObstacle: async () => null,
    async commit({ branch, parent, message, files }) {
      const changes = Object.fromEntries(files.map(({ path, after }) => [path, after]));
      const commit = git.store([parent], changes, { message });
      git.setBranch(branch, commit.id);
      return done("commit", commit);
    },
    async deleteBranch(branch) {
      git.deleteBranch(branch);
      return done("delete branch", null);
    },
    openPullRequest: async (wanted) => done("open", shown(git.open(wanted) as FakePullRequest)),
    async findPullRequest(branch) {
      const pull = git.pullRequests.findLast((one) => one.branch === branch);
      return pull === undefined ? null : shown(pull);
    },
    pullRequest: async (number) => shown(numbered(number)),
    merge: async (number) => done("merge", git.merge(numbered(number)).id),
    async enqueue(number) {
      numbered(number).queue = "queued";
      return done("enqueue", null);
    },
    async dequeue(number) {
      numbered(number).queue = "removed";
      return done("dequeue", null);
    },
    async updateBranch({ number }) {
      git.update(numbered(number), "merge");
      return done("update", null);
    },
    async closePullRequest(number) {
      numbered(number).state = "closed";
      return done("close", null);
    },
  };
}
