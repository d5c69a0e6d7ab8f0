// Layouts with Helm values in files, after helm-guestbook, Bitnami's charts and umbrella charts.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { argo, deployment, image, type Row, replicas, variable } from "../layout.ts";
import { bitnami, chart, randomChart } from "./charts.ts";

const withValues = (name: string, ...valueFiles: string[]) => argo(name, { path: "chart", helm: { valueFiles } });
const file = "chart/values-prod.yaml";
const app = withValues("prod", "values-prod.yaml");
const prod = (values: string, files = chart("chart")) => ({ files: { ...files, [file]: values }, app });
const set = [image("shop/web:1e3")];
const tagged = "image:\n  tag: v1\n";
const newTag = ["-  tag: v1", '+  tag: "1e3"'];
const digest = `sha256:${"ab".repeat(32)}`;
const umbrella = (dependencies: string) => ({
  "chart/Chart.yaml": `apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies:\n${dependencies}`,
  "chart/values.yaml": "# See the subcharts.\n",
});
const migration = {
  ...chart("chart"),
  "chart/templates/migrate.yaml": deployment("migrate", '"shop/web:{{ .Values.image.tag }}"'),
};

const copy = `{{ if eq .Release.Name "mirror" }}
apiVersion: v1
kind: ConfigMap
metadata: {name: copy}
data: {prod: {{ .Files.Get "values-prod.yaml" | quote }} }
{{ end }}
`;

function packed(files: Readonly<Record<string, string>>): Buffer {
  const directory = mkdtempSync(join(tmpdir(), "chart-"));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  }
  const archive = execFileSync("tar", ["-cz", "-C", directory, ...Object.keys(files)]);
  rmSync(directory, { recursive: true });
  return archive;
}

export const helmRows: readonly Row[] = [
  {
    name: "a chart without other values",
    files: chart("chart"),
    app: argo("web", "chart"),
    set,
    gives: { "chart/values.yaml": ['-  tag: ""', '+  tag: "1e3"'] },
  },
  { name: "a values file for each environment", ...prod(tagged), set, gives: { [file]: newTag } },
  {
    name: "an empty tag that defaults to appVersion",
    ...prod("service:\n    port: 8080"),
    set,
    gives: { [file]: ["+image:", '+    tag: "1e3"'] },
  },
  {
    name: "the count is only in the defaults, and the file is empty",
    ...prod("# Production\n"),
    set: [replicas(3)],
    gives: { [file]: ["+replicaCount: 3"] },
  },
  {
    name: "the tag is in values that environments share",
    ...prod("image:\n  pullPolicy: Always\n", { ...chart("chart"), "chart/values-common.yaml": tagged }),
    app: withValues("prod", "values-common.yaml", "values-prod.yaml"),
    others: [withValues("staging", "values-common.yaml")],
    set,
    gives: { [file]: ['+  tag: "1e3"'] },
  },
  {
    name: "a second source, with the version in the earlier of two files",
    files: { ...chart("chart"), "envs/prod/version.yaml": tagged, "envs/prod/settings.yaml": "replicaCount: 3\n" },
    app: argo("prod", [
      { path: "chart", helm: { valueFiles: ["$values/envs/prod/version.yaml", "$values/envs/prod/settings.yaml"] } },
      { ref: "values" },
    ]),
    set,
    gives: { "envs/prod/version.yaml": newTag },
  },
  {
    name: "the image is one string, in flow style",
    ...prod(
      "app: {image: 'shop/web:v1', port: 80}\n",
      chart("chart", { values: "replicaCount: 1\n", image: "{{ .Values.app.image }}" }),
    ),
    set,
    gives: { [file]: ["-app: {image: 'shop/web:v1', port: 80}", "+app: {image: 'shop/web:1e3', port: 80}"] },
  },
  {
    name: "Bitnami's keys, and another registry",
    ...prod("replicaCount: 2\n", chart("chart", bitnami)),
    set: [image("ghcr.io/acme/web:2.0.0")],
    gives: { [file]: ["+image:", "+  registry: ghcr.io", "+  repository: acme/web", "+  tag: 2.0.0"] },
  },
  {
    name: "Bitnami's keys, and a digest",
    ...prod(tagged, chart("chart", bitnami)),
    set: [image(`docker.io/shop/web@${digest}`)],
    gives: { [file]: [`+  digest: ${digest}`] },
  },
  {
    name: "a tag with a digest, in a chart without that key",
    ...prod(tagged),
    set: [image(`shop/web:v2@${digest}`)],
    gives: { [file]: ["-  tag: v1", `+  tag: v2@${digest}`] },
  },
  {
    name: "the repository is only the beginning of the image",
    ...prod(
      "",
      chart("chart", {
        values: 'images: {repository: shop, tag: ""}\n',
        image: '{{ .Values.images.repository }}/web:{{ .Values.images.tag | default "v1" }}',
        count: "1",
      }),
    ),
    set,
    gives: { [file]: ["+images:", '+  tag: "1e3"'] },
  },
  {
    name: "an anchor for the tag",
    ...prod("version: &version v1\nimage:\n  tag: *version\n"),
    set,
    gives: { [file]: ["-version: &version v1", '+version: &version "1e3"'] },
  },
  {
    name: "an umbrella chart whose services have the same tag",
    ...prod("cart:\n  image:\n    tag: v1\nweb:\n  image:\n    tag: 'v1'\n", {
      ...umbrella("- {name: cart, version: 1.0.0}\n- {name: web, version: 1.0.0}\n"),
      ...chart("chart/charts/cart", {}, "cart"),
      ...chart("chart/charts/web"),
    }),
    set,
    gives: { [file]: ["-    tag: 'v1'", "+    tag: '1e3'"] },
  },
  {
    name: "a local subchart under two aliases, with the count in its defaults",
    files: {
      ...umbrella(
        ["cart", "web"]
          .map((alias) => `- {name: service, alias: ${alias}, version: 1.0.0, repository: "file://../service"}\n`)
          .join(""),
      ),
      ...chart(
        "service",
        {
          values: "image: {repository: shop/web}\nscaling:\n  instances: 2\n",
          count: "{{ .Values.scaling.instances }}",
        },
        "service",
      ),
    },
    app: argo("shop", "chart"),
    set: [replicas(3)],
    gives: { "chart/values.yaml": ["+web:", "+  scaling:", "+    instances: 3"] },
  },
  {
    name: "a packed subchart, whose defaults can't be read",
    files: { ...umbrella("- {name: web, version: 1.0.0}\n"), "chart/charts/web-1.0.0.tgz": packed(chart("web")) },
    app: argo("shop", "chart"),
    set,
    gives: { "chart/values.yaml": ["+web:", "+  image:", '+    tag: "1e3"'] },
    renders: 3,
  },
  {
    name: "a label and a variable follow the tag",
    ...prod(
      tagged,
      chart("chart", {
        metadata: "    app.kubernetes.io/version: {{ .Values.image.tag | quote }}\n",
        more: "          env:\n            - {name: VERSION, value: {{ .Values.image.tag | quote }} }\n",
      }),
    ),
    set,
    gives: { [file]: newTag },
    renders: 3,
  },
  { name: "a chart with random output", ...prod(tagged, randomChart), set, gives: { [file]: newTag }, renders: 3 },
  {
    name: "a rollback of a variable that the template quotes",
    ...prod(
      "replicaCount: 4\nworkerThreads: 4\n",
      chart("chart", {
        more: "          env:\n            - {name: WORKER_THREADS, value: {{ .Values.workerThreads | quote }} }\n",
      }),
    ),
    set: [variable("WORKER_THREADS", "8")],
    gives: { [file]: ["-workerThreads: 4", "+workerThreads: 8"] },
  },
  {
    name: "one file has the versions of several apps",
    files: {
      ...chart("chart", { image: "shop/web:{{ index .Values.tags .Release.Name }}" }),
      "prod.yaml": "tags:\n  cart: v1\n  web: v1\n",
    },
    app: withValues("web", "/prod.yaml"),
    others: [withValues("cart", "/prod.yaml"), argo("unrelated", "chart/templates")],
    set,
    gives: { "prod.yaml": ["-  web: v1", '+  web: "1e3"'] },
    renders: 4,
  },
  {
    name: "another app's template reads the values file",
    ...prod(tagged, { ...chart("chart"), "chart/templates/copy.yaml": copy }),
    others: [argo("mirror", "chart")],
    set,
    gives: /values-prod.yaml at image.tag also changes mirror/,
  },
  {
    name: "two apps have the same values file",
    ...prod(tagged),
    others: [withValues("canary", "values-prod.yaml")],
    set,
    gives: /values-prod.yaml at image.tag also changes canary/,
  },
  {
    name: "a migration has the same tag",
    ...prod(tagged, migration),
    set,
    gives: { [file]: newTag },
    renders: 3,
  },
  {
    name: "the configuration names the tag that a migration has too",
    ...prod(tagged, migration),
    place: { file, path: "image.tag" },
    set,
    gives: { [file]: newTag },
    renders: 3,
  },
  {
    name: "two keys give the count",
    ...prod(
      "day:\n  replicas: 2\nnight:\n  replicas: 2\n",
      chart("chart", { count: "{{ max .Values.day.replicas .Values.night.replicas }}" }),
    ),
    set: [replicas(3)],
    gives: /Two places .* at day.replicas, and .* at night.replicas/,
  },
  {
    name: "the image is in the template",
    ...prod("", chart("chart", { image: "shop/web:v1" })),
    set,
    gives: /^no-place-in-git: No place in Git changes only the image of Deployment shop\/web\./,
  },
  {
    name: "the configuration names appVersion",
    ...prod("", chart("chart", { image: "shop/web:{{ .Chart.AppVersion }}" })),
    place: { file: "chart/Chart.yaml", path: "appVersion" },
    set,
    gives: { "chart/Chart.yaml": ['-appVersion: "1.0"', '+appVersion: "1e3"'] },
  },
  {
    name: "the values file is a link to another environment's",
    files: { ...chart("chart"), "chart/values-staging.yaml": tagged, [file]: { linkTo: "values-staging.yaml" } },
    app,
    set,
    gives: /values-staging.yaml at image.tag changes a base/,
  },
];
