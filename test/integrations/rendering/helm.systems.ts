// Renders charts of Argo CD and Flux with the real helm.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { after, test } from "node:test";
import { stringify } from "yaml";
import { at, type JsonObject, mapAt } from "../../../src/core/json/json.ts";
import type { ChartRepository } from "../../../src/core/ports/chart-repositories.ts";
import type { RenderJob } from "../../../src/core/ports/rendering.ts";
import { realRenderer } from "../../support/real-renderer.ts";
import {
  argo,
  assertRefused,
  type Content,
  configMap,
  gitSource,
  helmRelease,
  inFlux,
  jobOf,
  namesOf,
  treeOf,
  value,
} from "./jobs.ts";

const template = `apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-{{ .Chart.Name }}
values: {{ toJson .Values }}
facts: {{ toJson (list .Chart.Version .Capabilities.KubeVersion.Version (.Capabilities.APIVersions.Has "example.com/v1")) }}
`;
const chartFiles = (name: string, more: JsonObject = {}): Readonly<Record<string, string>> => ({
  [`${name}/Chart.yaml`]: stringify({ apiVersion: "v2", name, version: "1.2.3", ...more }),
  [`${name}/values.yaml`]: "a: default\nkept: default\n",
  [`${name}/templates/map.yaml`]: template,
});
const { directory } = treeOf({ after }, { ...chartFiles("redis"), "redis/large.yaml": "size: large" });
const published = execFileSync("tar", ["-cz", "-C", directory, "redis"]);
const repository: ChartRepository = {
  name: "charts",
  url: "oci://registry.example.com/charts",
  offers: () => true,
  fetch: async ({ name, version }) =>
    name === "redis" && version === "1.2.3" ? { digest: "", bytes: published } : null,
};
const renderer = await realRenderer({ chartRepositories: (cluster) => (cluster === "production" ? [repository] : []) });
after(() => renderer.close());
const first = async (job: RenderJob): Promise<JsonObject> => value(await renderer.render(job))[0] ?? {};

test("an Application's values count in Argo CD's order", async (t) => {
  const tree = treeOf(t, {
    ...chartFiles("web"),
    "web/one.yaml": "{a: one, b: one}",
    "two.yaml": "{b: two, c: two}",
    "web/text.txt": "text",
  });
  const helm = {
    releaseName: "shop",
    valueFiles: ["one.yaml", "missing.yaml", "/two.yaml"],
    ignoreMissingValueFiles: true,
    values: "kept: unused",
    valuesObject: { c: "object", d: "object" },
    parameters: [
      { name: "d", value: "x,$ARGOCD_APP_NAME" },
      { name: "e", value: "1" },
      { name: "f", value: "1", forceString: true },
    ],
    fileParameters: [{ name: "g", path: "text.txt" }],
  };
  const job = jobOf(argo({ path: "web", helm }), tree);
  assert.deepEqual(await first(job), {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "shop-web", namespace: "shop" },
    values: { a: "one", b: "two", c: "object", d: "x,web", e: 1, f: "1", g: "text", kept: "default" },
    facts: ["1.2.3", "v1.33.2", true],
  });
  const edited = new Map([
    ["two.yaml", "b: edited"],
    ["web/values.yaml", "kept: edited"],
  ]);
  const { b, kept } = mapAt(await first({ ...job, edited }), "values");
  assert.deepEqual([b, kept], ["edited", "edited"]);
});

test("a folder's type, its .argocd-source.yaml and skipCrds count", async (t) => {
  const files = { ...chartFiles("web"), "web/crds/a.yaml": configMap("crd") };
  const render = async (more: Content) =>
    namesOf(
      await renderer.render(
        jobOf(argo({ path: "web", directory: { recurse: false } }), treeOf(t, { ...files, ...more })),
      ),
    );
  assert.deepEqual(await render({}), ["shop/crd", "shop/web-web"]);
  assert.deepEqual(await render({ "web/.argocd-source.yaml": { path: "x", helm: { skipCrds: true } } }), [
    "shop/web-web",
  ]);
  assert.deepEqual(await render({ "web/kustomization.yaml": { resources: ["crds/a.yaml"] } }), ["shop/crd"]);
});

test("a published chart takes its values from a second source, and only from a configured repository", async (t) => {
  const helm = { valueFiles: ["large.yaml", "$values/prod.yaml"] };
  const source = { repoURL: "registry.example.com/charts", chart: "redis", targetRevision: "1.x", helm };
  const job = jobOf(
    argo([source, { ref: "values" }], { sync: { comparedTo: { sources: [source] }, revisions: ["1.2.3", "abc"] } }),
    treeOf(t, { "prod.yaml": "a: prod" }),
  );
  assert.deepEqual((await first(job)).values, { a: "prod", kept: "default", size: "large" });
  assertRefused(
    await renderer.render({ ...job, cluster: { ...job.cluster, name: "staging" } }),
    /no configured chart repository/,
  );
});

test("dependencies come from charts/, or else from their folder and the version in Chart.lock", async (t) => {
  const redis = { name: "redis", version: "^1", repository: "oci://registry.example.com/charts/" };
  const common = { name: "common", version: "1.2.3", repository: "file://../common" };
  const render = (dependencies: readonly JsonObject[], more: Content) =>
    renderer.render(
      jobOf(
        argo({ path: "web" }),
        treeOf(t, { ...chartFiles("web", { dependencies }), ...chartFiles("common"), ...more }),
      ),
    );
  const lock = { "web/Chart.lock": { dependencies: [{ ...redis, version: "1.2.3" }, common] } };
  assert.deepEqual(namesOf(await render([redis, common], lock)), ["shop/web-common", "shop/web-redis", "shop/web-web"]);
  assert.deepEqual(namesOf(await render([redis], { "web/charts/redis-1.2.3.tgz": published })), [
    "shop/web-redis",
    "shop/web-web",
  ]);
  assertRefused(await render([redis], {}), /the range “\^1”/);
});

test("a HelmRelease's files replace the chart's values, then come ConfigMaps, its own values and its patches", async (t) => {
  const tree = treeOf(t, {
    ...chartFiles("web"),
    "one.yaml": "m: {a: one, b: one}",
    "two.yaml": "m: {b: two, c: two}",
  });
  const map = { kind: "ConfigMap", name: "values" };
  const spec = {
    targetNamespace: "shop",
    valuesFrom: [map, { ...map, name: "gone", optional: true }, { ...map, valuesKey: "tag", targetPath: "m.tag" }],
    values: { m: { d: "own" } },
    postRenderers: [
      { kustomize: { patches: [{ target: { kind: "ConfigMap" }, patch: "- {op: add, path: /patched, value: 1}" }] } },
    ],
  };
  const related = [
    gitSource(),
    inFlux("ConfigMap", "values", { data: { "values.yaml": "m: {c: map, d: map}", tag: "'7'" } }),
  ];
  const { object } = helmRelease({ chart: "./web", valuesFiles: ["one.yaml", "two.yaml"] }, spec, related);
  const app = {
    object: { ...object, status: { history: [{ chartVersion: "1.2.3+abc" }] } },
    related,
    absent: ["gone"],
  };
  assert.deepEqual(await renderer.render(jobOf(app, tree)), [
    {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "shop-web-web", namespace: "shop" },
      values: { m: { a: "one", b: "two", c: "map", d: "own", tag: "7" } },
      facts: ["1.2.3+abc", "v1.33.2-eks-1", true],
      patched: 1,
    },
  ]);
});

test("a HelmRelease's chart comes from a HelmRepository or an OCIRepository", async (t) => {
  const url = repository.url ?? "";
  const sources = [
    inFlux("HelmRepository", "source", { spec: { url } }),
    inFlux("OCIRepository", "source", { spec: { url: `${url}/redis`, ref: { tag: "1.2.3" } } }),
  ];
  for (const source of sources) {
    const object = await first(
      jobOf(helmRelease({ chart: "redis", version: "1.2.3" }, { values: { a: "own" } }, [source]), treeOf(t, {})),
    );
    assert.deepEqual([namesOf([object]), object.values], [["flux/web-redis"], { a: "own", kept: "default" }]);
  }
});

test("Guarantee (git): a chart looks nothing up, and its schema reads no file of the bot's", async (t) => {
  const outside = treeOf(t, { "schema.json": '{"required":["onlyOutside"]}' }).directory;
  const looks = `${template}found: {{ toJson (list (getHostByName "localhost") (lookup "v1" "Secret" "" "")) }}`;
  const render = (schema: JsonObject) =>
    renderer.render(
      jobOf(
        argo({ path: "web" }),
        treeOf(t, {
          ...chartFiles("web"),
          "web/templates/map.yaml": looks,
          "web/values.schema.json": JSON.stringify(schema),
        }),
      ),
    );
  assert.deepEqual(at(value(await render({ $ref: `file://${outside}/schema.json` })), 0, "found"), ["", {}]);
  assertRefused(await render({ required: ["replicas"] }), /helm failed: .*replicas/);
});

test("a template's error does not quote a password", async (t) => {
  const files = {
    ...chartFiles("web"),
    "web/values.yaml": "password: hunter2hunter2",
    "web/templates/map.yaml": '{{ fail (print "bad " .Values.password) }}',
  };
  const refusal = assertRefused(
    await renderer.render(jobOf(argo({ path: "web" }), treeOf(t, files))),
    /templates\/map.yaml.*bad \*\*\*/,
  );
  assert.doesNotMatch(refusal.message, /hunter2/);
});
