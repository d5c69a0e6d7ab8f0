// Starts a fake Gitea and the clusters `hub`, `east` and `west` without controllers for apps, and runs `doctor` on them.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { type SampleCluster, startSampleCluster } from "../../demo/cluster/cluster.ts";
import type { JsonObject } from "../../demo/cluster/json.ts";
import { fakeGitea } from "../../demo/fakes/gitea/fake.ts";
import { type FakeChanges, FakeRepository } from "../../demo/fakes/system/git/fake-repository.ts";
import { applicationOf, imageOf, repositoryName, repositoryUrl, serviceNamespace } from "../../demo/git/seed.ts";
import { definitions, surroundings } from "../../demo/gitops/seed.ts";
import { mapAt } from "../../src/core/json/json.ts";
import { cacheRules } from "../../src/kubernetes/rbac.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { startTlsApi } from "../support/tls-api.ts";
import { runCli } from "./capture.ts";
import { configText } from "./config.ts";
import { role } from "./doctor-house.ts";

/** A Deployment as Argo CD leaves it. It has no pods, which would only cost time. */
export function deployed(name: string, { app = name, images = { app: imageOf(name, "v1.0.0") } as object } = {}) {
  const labels = { "app.kubernetes.io/name": name };
  const containers = Object.entries(images).map(([container, image]) => ({ name: container, image: String(image) }));
  const annotations = { "argocd.argoproj.io/tracking-id": `${app}:apps/Deployment:${serviceNamespace}/${name}` };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name, namespace: serviceNamespace, annotations },
    spec: { replicas: 0, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
  };
}

/** An Application that lists the Deployment of its own name. */
export function listingApp(name: string, spec: JsonObject = {}, metadata: JsonObject = {}): JsonObject {
  const app = applicationOf(name, "automated");
  return {
    ...app,
    metadata: { ...mapAt(app, "metadata"), ...metadata },
    spec: { ...mapAt(app, "spec"), ...spec },
    status: { resources: [{ group: "apps", kind: "Deployment", namespace: serviceNamespace, name, status: "Synced" }] },
  };
}

export const appTo = (name: string, destination: JsonObject): JsonObject =>
  listingApp(name, { destination: { ...destination, namespace: serviceNamespace } });

export const withApps = [...definitions, ...surroundings];

/** The bot has the rights that it gets where people act with their own: it may list, and neither get nor patch. */
const botRights = [
  ...cacheRules({ watchesSecrets: false, commits: true }),
  { apiGroups: [""], resources: ["users"], resourceNames: ["reader"], verbs: ["impersonate"] },
  { apiGroups: [""], resources: ["groups"], resourceNames: ["readers"], verbs: ["impersonate"] },
];

const readers = JSON.parse(
  JSON.stringify(role([{ apiGroups: ["*"], resources: ["*"], verbs: ["get", "list"] }]))
    .replace('"kind":"User"', '"kind":"Group"')
    .replaceAll('"bot"', '"readers"'),
) as JsonObject[];

export async function startDoctorGitEnv(t: TestContext, files: FakeChanges, names: readonly string[] = ["hub"]) {
  const directory = temporaryDirectory(t);
  const repository = new FakeRepository(repositoryName, files);
  const api = await startTlsApi(fakeGitea(repository).answer);
  t.after(() => api.stop());
  const clusters: Record<string, SampleCluster> = {};
  for (const name of names) {
    const seed = [...role(botRights), ...readers, ...(name === "hub" ? withApps : surroundings.slice(0, 2))];
    const cluster = await startSampleCluster({ name, tokens: { token: { user: "bot" } }, seed });
    t.after(() => cluster.stop());
    cluster.kubeconfig("bot", join(directory, name));
    clusters[name] = cluster;
  }
  const [file, caFile] = [join(directory, "countersign.yaml"), writeTemporaryFile(t, "ca.pem", api.ca)];
  /** `keys` are further keys of each cluster, and `settings` of the repository. */
  const configure = (keys: Record<string, JsonObject> = {}, settings: JsonObject = {}): void => {
    const entries = names.map((name) => ({
      name,
      environment: "test",
      kubeconfig: join(directory, name),
      ...keys[name],
    }));
    const repositories = [{ name: repositoryName, urls: [repositoryUrl], ...settings }];
    const text = configText({
      dataDirectory: join(directory, "data"),
      checkpoints: join(directory, "outside"),
      clusters: entries.map((entry) => `  - ${JSON.stringify(entry)}`).join("\n"),
      more: `gitea: ${JSON.stringify([{ url: api.url, caFile, allowPrivateNetwork: true, repositories }])}
accounts: [{ name: reader, title: Reader, user: reader, groups: [readers] }]\n`,
    });
    writeFileSync(file, text);
  };
  configure();
  const put = (cluster: string, ...objects: readonly JsonObject[]) => {
    for (const object of objects) clusters[cluster]?.objects.put(object);
  };
  const doctor = (...words: readonly string[]) =>
    runCli(["doctor", "--config", file, ...words], { PATH: process.env.PATH ?? "" });
  return { directory, file, repository, api, clusters, configure, put, doctor };
}
