// Publishes charts in a repository on loopback, for installations by the real `helm` and by its fake.

import { stringify } from "yaml";
import type { JsonObject } from "../../src/core/json/json.ts";
import { serveFiles, tarball } from "./chart-repository.ts";
import type { Teardown } from "./test-env.ts";

export interface PublishedChart {
  readonly name: string;
  readonly version?: string;
  /** Templates that the fake can render too. */
  readonly objects?: readonly JsonObject[];
  readonly defaults?: JsonObject;
  /** Any other files, by their paths in the chart. */
  readonly files?: Readonly<Record<string, string | Buffer>>;
}

export function packChart({ name, version = "1.0.0", objects = [], defaults = {}, files }: PublishedChart): Buffer {
  const all = {
    "Chart.yaml": JSON.stringify({ apiVersion: "v2", name, version }),
    "values.yaml": JSON.stringify(defaults),
    ...Object.fromEntries(objects.map((object, index) => [`templates/${index}.yaml`, JSON.stringify(object, null, 1)])),
    ...files,
  };
  return tarball(Object.entries(all).map(([path, data]) => [`${name}/${path}`, data]));
}

export interface ChartShelf {
  readonly url: string;
  /** The configuration's section, which calls the repository `company`. */
  readonly section: string;
  publish(chart: PublishedChart): void;
}

export async function serveCharts(t: Teardown): Promise<ChartShelf> {
  const { url, caFile, files } = await serveFiles(t);
  const entries: Record<string, readonly JsonObject[]> = {};
  return {
    url,
    section: `\nhelm-repositories: ${JSON.stringify([{ name: "company", url, caFile, allowPrivateNetwork: true }])}\n`,
    publish(chart) {
      const { name, version = "1.0.0" } = chart;
      const file = `${name}-${version}.tgz`;
      entries[name] = [...(entries[name] ?? []), { name, version, urls: [file] }];
      files.set(`/${file}`, packChart(chart)).set("/index.yaml", stringify({ apiVersion: "v1", entries }));
    },
  };
}

export const chartPassword = "correct-horse-battery";

export const ofRelease = (kind: string, suffix: string, rest: JsonObject, metadata: JsonObject = {}): JsonObject => ({
  apiVersion: "v1",
  kind,
  metadata: { name: `{{ .Release.Name }}${suffix}`, ...metadata },
  ...rest,
});

const labels = { app: "{{ .Release.Name }}" };
const containers = [{ name: "app", image: "registry.test/app:{{ .Values.tag }}" }];

/** A Deployment, its Secret and its settings. */
export const siteChart = (version: string, more: readonly JsonObject[] = []): PublishedChart => ({
  name: "site",
  version,
  defaults: { tag: `v${version}`, password: chartPassword },
  objects: [
    ofRelease("Deployment", "", {
      apiVersion: "apps/v1",
      spec: {
        replicas: 1,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers } },
      },
    }),
    ofRelease("Secret", "-login", { stringData: { password: "{{ .Values.password }}" } }),
    ofRelease("ConfigMap", "-settings", { data: { copy: "{{ .Values.password }}" } }),
    ...more,
  ],
});

export const definitionOf = (plural: string, kind: string): JsonObject => ({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: `${plural}.charts.example` },
  spec: {
    group: "charts.example",
    scope: "Namespaced",
    names: { plural, singular: kind.toLowerCase(), kind },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
  },
});
