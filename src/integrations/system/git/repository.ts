// Builds the port of a repository from its host. The rules that hold for every host are here, in `writes.ts` and `merges.ts`.

import type { CommitPreview, GitRepository, Poller } from "../../../core/ports/git.ts";
import type { Refusal } from "../../../core/refusal.ts";
import { formatDuration } from "../../../core/time/duration.ts";
import type { JsonApi } from "../../https/json.ts";
import type { Credential } from "../github-app.ts";
import { type Connection, catchRefusal } from "./calls.ts";
import { cloneUrls, isSameUrl } from "./clone-url.ts";
import { readText, rootEntry } from "./files.ts";
import { type Host, isBranchName } from "./host.ts";
import type { HostedSettings, HostSettings } from "./settings.ts";
import { treeCache } from "./tree-cache.ts";
import { closePullRequest, commit, deleteBranch, openPullRequest, toHostAnswer, withBlock } from "./writes.ts";

type Repository = Omit<GitRepository, "system" | "identity" | "clusters">;

export interface GitServer {
  readonly repositories: readonly Repository[];
  examine(): Promise<Refusal | null>;
}

export function openServer(
  createHost: (connection: Connection) => Host,
  { repositories }: HostSettings,
  api: JsonApi,
  credential: Credential = { client: async () => api },
): GitServer {
  const open = (settings: HostedSettings, deadlineMs?: number, poller?: Poller): Host => {
    const deadline = deadlineMs !== undefined && { signal: AbortSignal.timeout(deadlineMs) };
    return createHost({
      api,
      credential,
      name: settings.name,
      settings,
      ...deadline,
      ...(poller && { polling: { poller } }),
    });
  };
  return {
    repositories: repositories.map((repository) =>
      createRepository(repository, (deadlineMs, poller) => open(repository, deadlineMs, poller)),
    ),
    async examine() {
      for (const settings of repositories) {
        const refusal = await catchRefusal(() => open(settings).checkWritable());
        if (refusal !== null) return refusal;
      }
      return null;
    },
  };
}

async function readHead(host: Host, name: string): Promise<{ branch: string; commit: string } | null> {
  const isDefault = name === "" || name === "HEAD";
  const branch = isDefault ? await host.calls.defaultBranch() : name.replace(/^refs\/heads\//, "");
  if (branch === null) return null;

  const id = isBranchName(branch) ? await host.branchHead(branch) : null;
  if (id !== null) return { branch, commit: id };

  // A repository that is hidden from the credential answers 404 too, and that is not a missing branch.
  await host.calls.defaultBranch();
  return null;
}

function createRepository(
  settings: HostedSettings,
  openHost: (deadlineMs?: number, poller?: Poller) => Host,
): Repository {
  const host = openHost();
  const urls = [...cloneUrls(host.web, settings.name), ...settings.urls];
  const page = host.calls.api.page(`/${settings.name}`, host.web) ?? `${new URL(host.web).origin}/${settings.name}`;
  // Every bot loads this file, so the work that only a request needs is loaded later.
  const merges = () => import("./merges.ts");
  const listObstacles = async (branch: string, preview?: CommitPreview) =>
    (await import("./obstacles.ts")).listObstacles(host, branch, preview);
  return {
    settings,
    matches: (url) => urls.some((knownUrl) => isSameUrl(knownUrl, url)),
    commitUrl: (id) => `${page}${host.commitPath}${id}`,
    head: (name) => catchRefusal(() => readHead(host, name)),
    withTree: (id, use) =>
      catchRefusal(async () => {
        const { writeTree } = await import("./write-tree.ts");
        const key = { repository: `${urls[0]}`, commit: rootEntry(id).id };
        return treeCache().use(key, (folder) => writeTree(host, id, folder), use);
      }),
    readFile: (id, path) => catchRefusal(() => readText(host, id, path)),
    commitsBetween: (from, to) => catchRefusal(() => host.commitsBetween(rootEntry(from).id, rootEntry(to).id)),
    changedFiles: (from, to) =>
      catchRefusal(async () => (await import("./compare-trees.ts")).compareTrees(host, from, to)),
    obstacles: (branch, preview) => catchRefusal(() => listObstacles(branch, preview)),
    mergeObstacle: async (branch, withinMs, paths) =>
      settings.checksStartWithinMs >= withinMs
        ? `a pull request waits ${formatDuration(settings.checksStartWithinMs)} for its checks to start (checksStartWithin)`
        : catchRefusal(
            async () =>
              (await listObstacles(branch, paths && { paths })).find(({ kind }) => kind !== "wait")?.message ?? null,
          ),
    commit: (request, deadlineMs) => toHostAnswer(() => commit(openHost(deadlineMs), settings, request)),
    deleteBranch: (branch) => toHostAnswer(() => deleteBranch(host, settings, branch)),
    openPullRequest: (request, deadlineMs) =>
      toHostAnswer(() => openPullRequest(openHost(deadlineMs), settings, request)),
    findPullRequest: (branch) =>
      catchRefusal(async () => {
        const number = await host.findPullRequest(branch);
        return number === null ? null : withBlock(await host.pullRequest(number), settings);
      }),
    pullRequest: (number, poller) =>
      catchRefusal(async () => withBlock(await openHost(undefined, poller).pullRequest(number), settings)),
    merge: (number, head, deadlineMs) =>
      toHostAnswer(async () => (await merges()).merge(openHost(deadlineMs), settings, { number, head })),
    enqueue: (number, head, deadlineMs) =>
      toHostAnswer(async () => (await merges()).enqueue(openHost(deadlineMs), settings, { number, head })),
    dequeue: (number) => toHostAnswer(async () => (await merges()).dequeue(host, number)),
    updateBranch: (update, deadlineMs) =>
      toHostAnswer(async () => (await merges()).updateBranch(openHost(deadlineMs), settings, update)),
    closePullRequest: (number) => toHostAnswer(() => closePullRequest(host, number)),
  };
}
