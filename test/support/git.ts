// Starts a test environment with a fake Gitea, and a fake Argo CD that deploys its repository acme/deploy.

import type { JsonObject } from "../../demo/cluster/json.ts";
import { fakeGitea } from "../../demo/fakes/gitea/fake.ts";
import type { FakeSystemAnswer } from "../../demo/fakes/system/fake.ts";
import type { FakeGitHost } from "../../demo/fakes/system/git/fake-host.ts";
import { type FakeChanges, type FakeCommit, FakeRepository } from "../../demo/fakes/system/git/fake-repository.ts";
import { hostedFrom } from "../../demo/git/follow.ts";
import {
  applicationOf,
  firstFiles,
  manifestOf,
  manifestPath,
  repositoryName,
  repositoryUrl,
  type SyncMode,
  serviceNamespace,
  services,
} from "../../demo/git/seed.ts";
import { argoRound } from "../../demo/gitops/argo-cd.ts";
import { openGitOpsContext } from "../../demo/gitops/context.ts";
import type { HostedRepository } from "../../demo/gitops/hosted.ts";
import { appRights, appsNamespace, definitions, surroundings } from "../../demo/gitops/seed.ts";
import { startRounds } from "../../demo/gitops/start.ts";
import { at, listAt, textAt } from "../../src/core/json/json.ts";
import type { Delivery } from "../../src/core/records/git.ts";
import { until } from "../cluster/until.ts";
import { startTestEnv, type Teardown, type TestEnv, type TestEnvOptions } from "./test-env.ts";
import { type FakeApi, startPlainApi } from "./tls-api.ts";
import { whenChanged } from "./when-changed.ts";

export interface GitTestEnvOptions extends TestEnvOptions {
  /** The section of the configuration, and its fake. Default: Gitea. */
  readonly gitHost?: readonly [section: string, fake: (repository: FakeRepository) => FakeGitHost];
  /** Default: pullRequest. */
  readonly delivery?: Delivery;
  /** Of `coupons` and `referrals`. Default: automated, with self-heal. */
  readonly sync?: SyncMode;
  /** false: Argo CD sees a push only after a refresh, or after a sync that somebody asked for. */
  readonly hasWebhook?: boolean;
  /** Added to the first commit. */
  readonly files?: FakeChanges;
  /** Further applications, or others in place of the two: see `applicationOf`. Each starts synced and healthy. */
  readonly apps?: readonly JsonObject[];
  /** Called when the host has handled a call, before its answer is sent. */
  readonly onAnswer?: (answer: FakeSystemAnswer) => void;
  /** Gives the plain manifests that Argo CD deploys for a commit's files. By default they are those files. */
  readonly build?: (files: ReadonlyMap<string, string>) => ReadonlyMap<string, string>;
  /** Further keys of the repository in the configuration. */
  readonly settings?: JsonObject;
}

export interface GitTestEnv extends TestEnv {
  readonly repository: FakeRepository;
  readonly host: FakeGitHost;
  /** The server in front of `host`. */
  readonly api: FakeApi;
  app(name?: string): JsonObject;
  deployment(name?: string): JsonObject;
  /** Of the Deployment in the cluster. */
  image(name?: string): string;
  /** Somebody else's commit to main. It rewrites the service's manifest. */
  release(name: string, tag: string): FakeCommit;
  /** Resolves when the app is synced with the head of its branch, and healthy. */
  settled(name?: string): Promise<void>;
  /** Argo CD does nothing from when this resolves until the returned function is called. */
  holdArgo(): Promise<() => void>;
}

/** The bot is not started yet. Names default to `coupons`. */
export async function startGitTestEnv(t: Teardown, options: GitTestEnvOptions = {}): Promise<GitTestEnv> {
  const { delivery = "pullRequest", sync = "automated", hasWebhook = true } = options;
  const repository = new FakeRepository(repositoryName, { ...firstFiles, ...options.files });
  const [section, fake] = options.gitHost ?? ["gitea", fakeGitea];
  const host = fake(repository);
  const api = await startPlainApi((call) => {
    const answer = host.answer(call);
    options.onAnswer?.(answer);
    return answer;
  });
  const server = {
    url: api.url,
    allowPrivateNetwork: true,
    repositories: [{ name: repositoryName, delivery, urls: [repositoryUrl], ...options.settings }],
  };
  const withHost = (text: string) => `${text}${section}: ${JSON.stringify([server])}\n`;
  // Hooks run in the order in which they were given, and Argo CD must end before its cluster.
  let stopArgo = async (): Promise<void> => undefined;
  t.after(() => stopArgo());
  const testEnv = await startTestEnv(t, {
    ...options,
    config: (text) => options.config?.(withHost(text)) ?? withHost(text),
  });
  t.after(() => api.stop());
  const { objects } = testEnv.cluster;
  const apps = [...Object.keys(services).map((name) => applicationOf(name, sync)), ...(options.apps ?? [])];
  for (const object of [...definitions, ...surroundings, ...appRights("countersign:bots", ["patch"])])
    objects.put(object);
  for (const app of apps) objects.put({ ...app, operation: { sync: { revision: repository.get("main").id } } });
  const plain = hostedFrom(repository);
  const hosted = { ...plain, filesAt: (id: string) => options.build?.(plain.filesAt(id)) ?? plain.filesAt(id) };
  const argo = await startArgo(testEnv, repository, hasWebhook ? hosted : withoutWebhook(hosted));
  stopArgo = argo.stop;

  const app = (name = "coupons") => objects.get({ kind: "Application", namespace: appsNamespace, name }) ?? {};
  const deployment = (name = "coupons") => objects.get({ kind: "Deployment", namespace: serviceNamespace, name }) ?? {};
  const settled = async (name = "coupons"): Promise<void> => {
    const isSettled = () => runs(app(name), repository.get(textAt(app(name), "spec", "source", "targetRevision")).id);
    await until({ what: `${name} to be synced and healthy`, withinMs: 60_000, everyMs: 20 }, async () =>
      isSettled() ? true : undefined,
    );
  };
  for (const one of apps) await settled(textAt(one, "metadata", "name"));
  testEnv.cluster.forgetRequests();
  return {
    ...testEnv,
    repository,
    host,
    api,
    app,
    deployment,
    image: (name) => textAt(listAt(deployment(name), "spec", "template", "spec", "containers")[0], "image"),
    release: (name, tag) =>
      repository.push("main", { [manifestPath(name)]: manifestOf(name, tag) }, { message: `Release ${name} ${tag}` }),
    settled,
    holdArgo: argo.hold,
  };
}

/** Whether an Application, real or fake, is synced with the commit and healthy. */
export const runs = (app: JsonObject, commit: string): boolean =>
  at(app, "operation") === undefined &&
  textAt(app, "status", "sync", "revision") === commit &&
  textAt(app, "status", "sync", "status") === "Synced" &&
  textAt(app, "status", "health", "status") === "Healthy";

/** It calls the cluster as `admin`. A round that fails, as at a fault that a test has ordered, is made again. */
async function startArgo({ cluster, directory }: TestEnv, repository: FakeRepository, hosted: HostedRepository) {
  const kubeconfig = `${directory}/argo.kubeconfig`;
  cluster.kubeconfig("admin", kubeconfig);
  const world = await openGitOpsContext(kubeconfig, {});
  let [holds, current] = [0, Promise.resolve()];
  const argo = { namespace: appsNamespace, repository: {}, hosted };
  const reconcile = whenChanged(
    () => argoRound(world, argo),
    () => [cluster.revision, ...repository.branches],
  );
  const round = () => {
    if (holds === 0) current = reconcile().catch(() => {});
    return current;
  };
  const hold = async () => {
    holds += 1;
    await current;
    return (): void => {
      holds -= 1;
    };
  };
  return { ...(await startRounds(world, round, 100)), hold };
}

function withoutWebhook(hosted: HostedRepository): HostedRepository {
  const known = new Map<string, string | null>();
  return {
    ...hosted,
    resolve: (revision) => known.get(revision) ?? known.set(revision, hosted.resolve(revision)).get(revision) ?? null,
    refresh: () => known.clear(),
  };
}
