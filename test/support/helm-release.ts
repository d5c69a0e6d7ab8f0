// Installs a release whose chart the fake `helm` can upgrade, and puts that program on the PATH.
import { chmodSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import type { JsonObject } from "../../demo/cluster/json.ts";
import { revisionSecret } from "../../demo/cluster/seed/helm.ts";
import { textAt } from "../../src/core/json/json.ts";
import { compileCache } from "../runner/node-settings.ts";
import { serveDryRuns } from "./fake-helm-dry-runs.ts";
import { renderChart } from "./fake-helm-render.ts";
import { writeTemporaryFile } from "./temporary-file.ts";
import type { Teardown, TestEnv } from "./test-env.ts";

/** The bot gives `helm` none of its environment. Without the cache, each start takes three times as long. */
const startFakeHelm = `[ "$1" = version ] && exec echo v4.3.1
NODE_COMPILE_CACHE='${compileCache.NODE_COMPILE_CACHE}' exec '${process.execPath}' '${join(import.meta.dirname, "fake-helm.ts")}' "$@"`;

export const fakeHelmScript = `#!/bin/sh\n${startFakeHelm}\n`;

/** Call it before the bot starts. */
export function useFakeHelm(t: Teardown): void {
  const program = writeTemporaryFile(t, "helm", fakeHelmScript);
  chmodSync(program, 0o700);
  serveDryRuns(t, (dryRuns) => writeFileSync(program, `#!/bin/bash\n${dryRuns}\n${startFakeHelm}\n`));
  const { PATH } = process.env;
  process.env.PATH = `${dirname(program)}${delimiter}${PATH}`;
  t.after(async () => void Object.assign(process.env, { PATH }));
}

export interface FakeChart {
  readonly name: string;
  readonly namespace: string;
  /** In a text, `{{ .Values.a.b }}` is that value. A text that is only `{{ toJson .Values.a.b }}` is the value as it is. */
  readonly objects: readonly JsonObject[];
  readonly defaults: JsonObject;
  readonly values?: JsonObject;
}

function chartTemplates({ name, namespace, objects }: FakeChart): Readonly<Record<string, string>> {
  const owner = { "meta.helm.sh/release-name": name, "meta.helm.sh/release-namespace": namespace };
  const templates = objects.map((object, index) => {
    const metadata = object.metadata as JsonObject;
    const annotations = { ...(metadata.annotations as JsonObject), ...owner };
    const text = JSON.stringify({ ...object, metadata: { ...metadata, namespace, annotations } });
    return [`templates/${index}.yaml`, text.replaceAll(/"(\{\{ toJson [\w.]+ \}\})"/g, " $1 ")];
  });
  return Object.fromEntries(templates);
}

/** Stores revision 1 and its objects. The namespace must exist. */
export function installRelease({ cluster }: Pick<TestEnv, "cluster">, chart: FakeChart): void {
  const { name, namespace, defaults, values = {} } = chart;
  const templates = chartTemplates(chart);
  const { objects, manifest, hooks } = renderChart(templates, defaults, values);
  const files = Object.entries(templates).map(([path, text]) => ({ name: path, data: btoa(text) }));
  const stored = { metadata: { apiVersion: "v2", name, version: "1.0.0" }, values: defaults, templates: files };
  const release = { name, namespace, version: 1, info: { status: "deployed" }, config: values, chart: stored };
  const secret = revisionSecret({ name, revision: 1, status: "deployed", objects: [] });
  const packed = gzipSync(JSON.stringify({ ...release, manifest, hooks })).toString("base64");
  cluster.objects.put({ ...secret, metadata: { ...secret.metadata, namespace }, data: { release: btoa(packed) } });
  for (const object of objects) cluster.objects.put(object, "helm");
}

/** The newest revision, as Helm stores it. Its values are `config`. */
export function storedRelease({ cluster }: Pick<TestEnv, "cluster">, namespace: string, name: string) {
  const revisions = cluster.objects
    .list("Secret", namespace)
    .filter((one) => textAt(one, "metadata", "labels", "name") === name)
    .map((one) => JSON.parse(gunzipSync(Buffer.from(atob(textAt(one, "data", "release")), "base64")).toString()));
  return revisions.toSorted((a, b) => b.version - a.version)[0];
}

/** A Deployment with the container `app`, and a hook with the same image. The worker shares the image's values too. */
export function webChart(name: string, { namespace = "shop", hasWorker = false } = {}): FakeChart {
  const containers = [{ name: "app", image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}" }];
  const deployment = (called: string, replicas: number | string) => ({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: called },
    spec: {
      replicas,
      selector: { matchLabels: { app: called } },
      template: { metadata: { labels: { app: called } }, spec: { containers } },
    },
  });
  const hook = {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name: `${name}-migrate`, annotations: { "helm.sh/hook": "pre-upgrade" } },
    spec: { template: { spec: { restartPolicy: "Never", containers } } },
  };
  const workers = hasWorker ? [deployment(`${name}-worker`, 1)] : [];
  return {
    name,
    namespace,
    objects: [deployment(name, "{{ toJson .Values.replicaCount }}"), ...workers, hook],
    defaults: { replicaCount: 2, image: { repository: `registry.example/${name}`, tag: "v1" } },
  };
}
