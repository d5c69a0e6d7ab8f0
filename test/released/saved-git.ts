// Serves the Git repository that a past release's demo saved. Checks pass, and Argo CD syncs, only when a test says so.
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { SampleCluster } from "../../demo/cluster/cluster.ts";
import { fakeGitea } from "../../demo/fakes/gitea/fake.ts";
import type { FakeRepository } from "../../demo/fakes/system/git/fake-repository.ts";
import { hostedFrom } from "../../demo/git/follow.ts";
import { loadRepository } from "../../demo/git/persistence.ts";
import { gitPortVariable } from "../../demo/git/section.ts";
import { repositoryUrl } from "../../demo/git/seed.ts";
import { argoRound } from "../../demo/gitops/argo-cd.ts";
import { type GitOpsContext, openGitOpsContext, timestamp } from "../../demo/gitops/context.ts";
import { appsNamespace, repository as sampleRepository } from "../../demo/gitops/seed.ts";
import { startRounds } from "../../demo/gitops/start.ts";
import { closeServer, serve } from "../../demo/systems.ts";
import { listAt, textAt } from "../../src/core/json/json.ts";

/** The demo protects its default branch with it, but does not save that. */
const check = "ci/validate";
const argoEveryMs = 200;

export interface SavedGit {
  readonly repository: FakeRepository;
  /** Its port, by the variable that the configuration names. */
  readonly named: (variable: string) => string | undefined;
  passCheck(branch: string): void;
  /** Argo CD runs until it has happened. */
  withArgoCd<T>(happens: () => Promise<T>): Promise<T>;
  stop(): Promise<void>;
}

export async function startSavedGit(directory: string, cluster: SampleCluster, now: () => number): Promise<SavedGit> {
  const repository = loadRepository(join(directory, "repository.json"));
  repository.protections.set(repository.defaultBranch, { checks: [check] });
  for (const { head, state } of repository.pullRequests)
    repository.setCheck(head, check, state === "open" ? "pending" : "passed");
  const server = await serve(fakeGitea(repository), () => undefined, now);
  const port = String((server.address() as AddressInfo).port);
  return {
    repository,
    named: (variable) => (variable === gitPortVariable ? port : undefined),
    passCheck: (branch) => repository.setCheck(branch, check, "passed"),
    async withArgoCd(happens) {
      const kubeconfig = join(directory, "gitops.kubeconfig");
      cluster.kubeconfig("admin", kubeconfig);
      const context = await openGitOpsContext(kubeconfig, sampleRepository);
      const argo = { namespace: appsNamespace, repository: sampleRepository, hosted: hostedFrom(repository) };
      const rounds = await startRounds(context, () => argoRound(withTime(onlyHosted(context), now), argo), argoEveryMs);
      return happens().finally(rounds.stop);
    },
    stop: () => closeServer(server),
  };
}

/** The sample apps of other repositories stay as they were saved. */
function onlyHosted(context: GitOpsContext): GitOpsContext {
  const get: GitOpsContext["get"] = async (path) => {
    const body = await context.get(path);
    if (!path.endsWith("/applications")) return body;
    return { items: listAt(body, "items").filter((app) => textAt(app, "spec", "source", "repoURL") === repositoryUrl) };
  };
  return { ...context, get };
}

/** For one round. The fake writes the machine's time, which the bot would take for a release in its own future or past. */
function withTime(context: GitOpsContext, now: () => number): GitOpsContext {
  const startedAt = timestamp();
  const moved = (time: string): string =>
    time >= startedAt && time <= timestamp() ? `${new Date(now()).toISOString().slice(0, 19)}Z` : time;
  const update: GitOpsContext["update"] = (path, seen, patch) =>
    context.update(path, seen, JSON.parse(JSON.stringify(patch).replaceAll(/[\d-]{10}T[\d:]{8}Z/g, moved)));
  return { ...context, update };
}
