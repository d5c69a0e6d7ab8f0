// Puts workloads into a test environment, and hands them to Argo CD or Helm.
import { chmodSync, writeFileSync } from "node:fs";
import { delimiter, dirname } from "node:path";
import { gunzipSync } from "node:zlib";
import { stringify } from "yaml";
import type { JsonObject } from "../../../demo/cluster/json.ts";
import { revisionSecret, type SampleRevision } from "../../../demo/cluster/seed/helm.ts";
import { applicationOf } from "../../../demo/git/seed.ts";
import { until } from "../../cluster/until.ts";
import type { GitTestEnv } from "../../support/git.ts";
import { writeTemporaryFile } from "../../support/temporary-file.ts";
import type { Teardown, TestEnv } from "../../support/test-env.ts";

export const image = (name: string, tag: string): string => `registry.example/${name}:${tag}`;

interface Workload {
  readonly tag?: string;
  readonly repository?: string;
  readonly replicas?: number;
  readonly namespace?: string;
  readonly annotations?: JsonObject;
}

/** `mailer`, `right` and `back` have the label tier=critical. */
export function workload(
  name: string,
  { tag = "v1", replicas = 2, namespace = "marketing", repository = name, annotations }: Workload = {},
) {
  const labels = { app: name, ...(["mailer", "right", "back"].includes(name) && { tier: "critical" }) };
  const template = {
    metadata: { labels: { app: name } },
    spec: { containers: [{ name: "app", image: image(repository, tag) }] },
  };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name, namespace, labels, ...(annotations && { annotations }) },
    spec: { replicas, selector: { matchLabels: { app: name } }, template },
  };
}

/** Resolves when each has rolled out. */
export async function rollOut(
  { cluster: { objects } }: TestEnv,
  all: readonly ReturnType<typeof workload>[],
  manager?: string,
) {
  for (const one of all) objects.put(structuredClone(one), manager);
  const isReady = ({ metadata: { name, namespace }, spec }: ReturnType<typeof workload>): boolean => {
    const { metadata, status } = JSON.parse(JSON.stringify(objects.get({ kind: "Deployment", namespace, name })));
    const counts = [status?.replicas, status?.updatedReplicas, status?.availableReplicas];
    return status?.observedGeneration === metadata.generation && counts.every((count = 0) => count === spec.replicas);
  };
  await until(
    { what: "the workloads to be ready", withinMs: 60_000, everyMs: 20 },
    async () => all.every(isReady) || undefined,
  );
}

/** Commits them to the app's folder. Nothing deploys them yet. */
export function push({ repository }: GitTestEnv, app: string, all: readonly { metadata: { name: string } }[]): void {
  repository.push(
    "main",
    Object.fromEntries(all.map((one) => [`apps/${app}/${one.metadata.name}.yaml`, stringify(one)])),
  );
}

/** Syncs an app without automatic sync to the head of the branch, and creates it if it is new. */
export async function sync(testEnv: GitTestEnv, app: string): Promise<void> {
  const known = testEnv.app(app);
  const operation = { sync: { revision: testEnv.repository.get("main").id } };
  testEnv.cluster.objects.put({ ...("kind" in known ? known : applicationOf(app, "manual")), operation });
  await testEnv.settled(app);
}

/** Puts a `helm` on the PATH that renders the first release whose text is in its arguments or values. */
export function fakeRenders(t: Teardown, renders: readonly (readonly [string, SampleRevision])[]): void {
  const program = writeTemporaryFile(t, "helm", "");
  const cases = renders.map(([text, sample], index) => {
    const file = `${program}-${index}.json`;
    writeFileSync(file, gunzipSync(Buffer.from(atob(revisionSecret(sample).data.release), "base64")));
    return `*"${text}"*) cat "${file}" ;;`;
  });
  writeFileSync(program, `#!/bin/sh\ncase "$* $(cat)" in\n${cases.join("\n")}\nesac\n`);
  chmodSync(program, 0o755);
  const { PATH } = process.env;
  process.env.PATH = `${dirname(program)}${delimiter}${PATH}`;
  t.after(async () => void Object.assign(process.env, { PATH }));
}

export const makeBotAdmin = (testEnv: TestEnv): void => makeAdmin(testEnv, "countersign");

export function makeAdmin({ cluster }: TestEnv, user: string): void {
  const apiGroup = "rbac.authorization.k8s.io";
  cluster.objects.put({
    apiVersion: `${apiGroup}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name: `everything-${user}` },
    roleRef: { apiGroup, kind: "ClusterRole", name: "cluster-admin" },
    subjects: [{ apiGroup, kind: "User", name: user }],
  });
}
