// Compares renders of `helmCharts` and of built-in plugins with those of `kustomize build --enable-helm`, and renders
// library charts. The charts come from a repository with an index, and from Debian's `docker-registry`.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { after, type TestContext, test } from "node:test";
import { promisify } from "node:util";
import { parseAllDocuments, stringify } from "yaml";
import { at, type JsonObject, mapAt } from "../../../src/core/json/json.ts";
import { chartRepositoriesFor } from "../../../src/core/ports/chart-system.ts";
import { openRealHelm } from "../../cluster/company/helm.ts";
import { startRegistry } from "../../cluster/company/registry.ts";
import { realRenderer, renderingPath } from "../../support/real-renderer.ts";
import { writeTemporaryFile } from "../../support/temporary-file.ts";
import { openRepositories } from "../helm-repositories/open.ts";
import {
  argo,
  assertRefused,
  type Content,
  configMap,
  deployment,
  inFlux,
  jobOf,
  namesOf,
  treeOf,
  value,
} from "./jobs.ts";

const [helm, registry] = await Promise.all([openRealHelm({ after }), startRegistry({ after })]);
const [served, asked] = [new Map<string, string | Buffer>(), [] as string[]];
const server = createServer(({ url = "" }, response) => {
  asked.push(url);
  response.writeHead(served.has(url) ? 200 : 404).end(served.get(url));
});
await once(server.listen(0, "127.0.0.1"), "listening");
after(() => server.close().closeAllConnections());
const home = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

const metadata = (name: string, more: JsonObject = {}) =>
  stringify({ apiVersion: "v2", name, version: "1.2.3", ...more });
const object = (name: string, more = "") => `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n${more}`;
const report = `data:
  values: {{ toJson .Values | quote }}
  facts: {{ list .Release.Namespace .Capabilities.KubeVersion.Version (.Capabilities.APIVersions.Has "example.com/v1") | quote }}
`;
const chart = (name: string, more: JsonObject = {}): Readonly<Record<string, string>> => ({
  "Chart.yaml": metadata(name, more),
  "values.yaml": "a: default\nkept: yes\nmap: { x: 1, y: 2 }\nlist: [1, 2]\n",
  "large.yaml": "size: large\n",
  "crds/crd.yaml": `apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: { name: ${name}.example.com }\n`,
  "templates/map.yaml": object("{{ .Release.Name }}-{{ .Chart.Name }}", report),
  "templates/hook.yaml": object("{{ .Release.Name }}-hook", "  annotations: { helm.sh/hook: pre-upgrade }\n"),
  "templates/test.yaml": object("{{ .Release.Name }}-test", "  annotations: { helm.sh/hook: test }\n"),
});
const within = (folder: string, files: Content): Content =>
  Object.fromEntries(Object.entries(files).map(([path, content]) => [`${folder}/${path}`, content]));

const remoteSchema = JSON.stringify({ $ref: `${home}/schema.json` });
const library = {
  "Chart.yaml": metadata("common", { type: "library" }),
  "values.schema.json": remoteSchema,
  "templates/_all.tpl": `{{ define "common.all" }}${object("{{ .Release.Name }}-{{ .Chart.Name }}", report)}{{ end }}`,
};
const usesLibrary = (name: string, dependencies: readonly JsonObject[]) => ({
  "Chart.yaml": metadata(name, { dependencies }),
  "values.yaml": "{}",
  "templates/all.yaml": '{{ include "common.all" . }}',
});
const common = { name: "common", version: "1.2.3" };
const [redis, certs, packedLibrary, template] = await Promise.all([
  helm.pack(chart("redis")),
  helm.pack(chart("certs", { version: "v1.2.3" })),
  helm.pack(library),
  helm.pack({
    ...usesLibrary("template", [common]),
    "values.schema.json": remoteSchema,
    ...within("charts/common", library),
  }),
]);
const archives = { redis, certs, common: packedLibrary };
const entries = Object.entries(archives).map(([name, path]) => {
  served.set(`/${name}.tgz`, readFileSync(path));
  return [name, [{ apiVersion: "v2", name, version: name === "certs" ? "v1.2.3" : "1.2.3", urls: [`${name}.tgz`] }]];
});
served.set("/index.yaml", stringify({ apiVersion: "v1", entries: Object.fromEntries(entries) }));
for (const archive of [redis, packedLibrary, template])
  await helm.run("push", archive, registry.url, ...registry.helmFlags);

const systems = openRepositories([registry.entry, { url: home, allowPrivateNetwork: true }], registry.password);
const renderer = await realRenderer({ chartRepositories: (cluster) => chartRepositoriesFor(systems, cluster) });
after(() => renderer.close());
const auths = { [new URL(registry.url).host]: { auth: btoa(`${registry.user}:${registry.password}`) } };
const env = {
  PATH: await renderingPath(),
  HOME: helm.directory,
  SSL_CERT_FILE: registry.caFile,
  HELM_REGISTRY_CONFIG: writeTemporaryFile({ after }, "config.json", JSON.stringify({ auths })),
};

/** Renders the folder `prod`, and returns the names of its objects. The bot goes first, because kustomize pulls into the tree. */
async function assertAsByHand(t: TestContext, files: Content): Promise<readonly string[]> {
  const tree = { ...treeOf(t, files), allowedRemotes: [`${home}/files`] };
  const app = argo({ path: "prod" });
  const spec = { ...mapAt(app.object, "spec"), destination: {} };
  const rendered = await renderer.render(jobOf({ ...app, object: { ...app.object, spec } }, tree));
  const flags =
    "--enable-helm --load-restrictor=LoadRestrictionsNone --helm-kube-version=1.33.2 --helm-api-versions=example.com/v1";
  const { stdout } = await promisify(execFile)("kustomize", ["build", "prod", ...flags.split(" ")], {
    env,
    cwd: tree.directory,
  });
  assert.deepEqual(
    value(rendered),
    parseAllDocuments(stdout).map((document) => document.toJS()),
  );
  return namesOf(rendered);
}

test("local charts render as kustomize builds them, with each way to merge values", async (t) => {
  const values =
    "valuesFile: one.yaml, valuesInline: { a: inline, b: no, big: 12345678901, map: { x: null, z: 010 }, list: [3] }";
  const names = await assertAsByHand(t, {
    ...within("charts/web", chart("web")),
    "prod/one.yaml": "a: one\nb: &b on\nc: *b\nmap: { y: null }\n",
    "prod/two.yaml": "c: two\n",
    "prod/kustomization.yaml": `helmGlobals: { chartHome: ../charts }
helmCharts:
  - { name: web, includeCRDs: true, skipTests: true }
  - { name: web, releaseName: override, namespace: own, skipHooks: true, ${values}, additionalValuesFiles: [two.yaml] }
  - { name: web, releaseName: merge, kubeVersion: "1.29.0", apiVersions: [other/v1], valuesMerge: merge, ${values} }
  - { name: web, nameTemplate: replace, valuesMerge: replace, ${values} }
`,
  });
  assert.equal(names.length, 10);
});

test("a comma in the path of a values file does not make Helm read the rest as a path of its own", async (t) => {
  const outside = writeTemporaryFile(t, "outside.yaml", "a: outside\n");
  const path = `one.yaml,${outside}`;
  const tree = treeOf(t, {
    ...within("prod/charts/web", chart("web")),
    "prod/one.yaml": "a: one\n",
    [`prod/${path}`]: "a: inside\n",
    "prod/kustomization.yaml": {
      helmCharts: [{ name: "web", releaseName: "web", additionalValuesFiles: ["one.yaml", path] }],
    },
  });
  const rendered = JSON.stringify(value(await renderer.render(jobOf(argo({ path: "prod" }), tree))));
  assert.deepEqual([rendered.includes("inside"), rendered.includes("outside")], [true, false]);
});

test("charts of both kinds of repository render as kustomize builds them, in a base that two overlays share", async (t) => {
  served.set("/files/values", "a: remote\n");
  const pulled = { name: "redis", version: "1.2.3", skipHooks: true };
  const names = await assertAsByHand(t, {
    "base/kustomization.yaml": {
      helmCharts: [
        { ...pulled, repo: `${registry.url}/`, releaseName: "oci", valuesFile: "charts/redis-1.2.3/redis/large.yaml" },
      ],
    },
    "eu/kustomization.yaml": { namespace: "eu", nameSuffix: "-eu", resources: ["../base"] },
    "prod/kustomization.yaml": {
      namespace: "shop",
      resources: ["../base", "../eu"],
      generators: ["chart.yaml"],
      helmCharts: [{ ...pulled, name: "certs", repo: home, releaseName: "index", valuesFile: `${home}/files/values` }],
      patches: [
        { target: { name: "index-certs" }, patch: '[{ "op": "add", "path": "/data/patched", "value": "yes" }]' },
      ],
    },
    "prod/chart.yaml": {
      apiVersion: "builtin",
      kind: "HelmChartInflationGenerator",
      metadata: { name: "any" },
      ...pulled,
      repo: home,
      releaseName: "generated",
      valuesInline: { a: "inline" },
    },
  });
  assert.deepEqual(names.toSorted(), ["/generated-redis", "/index-certs", "/oci-redis", "/oci-redis-eu"]);
});

test("built-in plugins, a folder of them, and allowed remote patches render as kustomize builds them", async (t) => {
  const plugin = (kind: string, rest: JsonObject, name = kind.toLowerCase()) => ({
    apiVersion: "builtin",
    kind,
    metadata: { name },
    ...rest,
  });
  const prefix = (name: string) =>
    plugin("PrefixTransformer", { prefix: `${name}-`, fieldSpecs: [{ path: "metadata/name" }] }, name);
  const target = { group: "apps", version: "v1", kind: "Deployment", name: "web" };
  served
    .set("/files/patch.yaml", '[{ "op": "add", "path": "/spec/paused", "value": true }]')
    .set("/files/note.txt", "note");
  const names = await assertAsByHand(t, {
    "prod/web.yaml": deployment("web"),
    "prod/merge.yaml": deployment("web", "web:2"),
    "prod/json.yaml": '[{ "op": "replace", "path": "/spec/replicas", "value": 3 }]',
    "prod/copy.yaml": {
      source: { kind: "Deployment" },
      targets: [{ select: { kind: "ConfigMap" }, fieldPaths: ["data.of"] }],
    },
    "prod/kustomization.yaml": {
      resources: ["web.yaml"],
      patches: [{ target, path: `${home}/files/patch.yaml` }],
      generators: [
        stringify(
          plugin(
            "ConfigMapGenerator",
            { files: ["of=json.yaml", `${home}/files/note.txt`], options: { disableNameSuffixHash: true } },
            "map",
          ),
        ),
      ],
      transformers: [
        stringify(plugin("PatchJson6902Transformer", { target, path: "json.yaml" })),
        stringify(plugin("PatchStrategicMergeTransformer", { paths: ["merge.yaml"] })),
        stringify(plugin("ReplacementTransformer", { replacements: [{ path: "copy.yaml" }] })),
        "../prefixes",
      ],
    },
    "prefixes/kustomization.yaml": { resources: ["z.yaml", "a.yaml"] },
    "prefixes/z.yaml": prefix("z"),
    "prefixes/a.yaml": prefix("a"),
  });
  assert.deepEqual(names, ["/a-z-map", "/a-z-web"]);
});

test("Guarantee (git): the Helm that kustomize starts loads no schema's address, and no other spelling changes its chart", async (t) => {
  const tree = treeOf(t, {
    ...within("charts/web", usesLibrary("web", [common])),
    "charts/web/charts/common-1.2.3.tgz": readFileSync(packedLibrary),
    "kustomization.yaml": {
      helmGlobals: { configHome: "config" },
      helmglobals: null,
      helmCharts: [
        { name: "web", releaseName: "a" },
        { name: "template", version: "1.2.3", repo: registry.url, releaseName: "b" },
      ],
    },
  });
  assert.deepEqual(namesOf(await renderer.render(jobOf(argo({ path: "." }), tree))), ["shop/a-web", "shop/b-template"]);
  assert.equal(asked.includes("/schema.json"), false);
});

test("Helm's error within kustomize quotes no password and no command line", async (t) => {
  const tree = treeOf(t, {
    ...within("charts/web", { ...chart("web"), "templates/map.yaml": '{{ fail (print "bad " .Values.password) }}' }),
    "kustomization.yaml": { helmCharts: [{ name: "web", debug: true, valuesInline: { password: "hunter2hunter2" } }] },
  });
  const { message } = assertRefused(
    await renderer.render(jobOf(argo({ path: "." }), tree)),
    /templates\/map\.yaml.*bad \*\*\*/,
  );
  assert.doesNotMatch(message, /hunter2|unable to run|countersign-render/);
});

test("a library chart comes from an index, a registry or a folder, also beside aliases", async (t) => {
  const aliases = ["cache", "queue"].map((alias) => ({
    name: "redis",
    version: "1.2.3",
    repository: registry.url,
    alias,
  }));
  for (const repository of [home, registry.url, "file://../common"]) {
    const files = {
      ...within("web", usesLibrary("web", [{ ...common, repository }, ...aliases])),
      ...within("common", library),
    };
    const names = namesOf(await renderer.render(jobOf(argo({ path: "web" }), treeOf(t, files))));
    assert.deepEqual(
      names.filter((name) => /web-(web|cache|queue)/.test(name)),
      ["shop/web-cache", "shop/web-queue", "shop/web-web"],
    );
  }
  assert.equal(asked.includes("/schema.json"), false);
});

test("a registry's chart renders by tag and by digest, from an oci:// source and from an OCIRepository", async (t) => {
  const { stdout, stderr } = await promisify(execFile)(
    helm.program,
    ["push", template, registry.url, ...registry.helmFlags],
    { env },
  );
  const digest = /sha256:\w+/.exec(stdout + stderr)?.[0] ?? "";
  const [url, tree] = [`${registry.url}/template`, treeOf(t, { "prod.yaml": "a: prod" })];
  const source = (targetRevision: string) => ({
    repoURL: url,
    path: ".",
    targetRevision,
    helm: { valueFiles: ["$values/prod.yaml"] },
  });
  const application = (revision: string) =>
    argo([source(revision), { ref: "values" }], {
      sync: { comparedTo: { sources: [source(revision)] }, revisions: [digest] },
    });
  const release = (ref: JsonObject) => ({
    object: inFlux("HelmRelease", "web", {
      spec: { chartRef: { kind: "OCIRepository", name: "chart" }, values: { a: "prod" } },
    }),
    related: [inFlux("OCIRepository", "chart", { spec: { url, ref } })],
  });
  for (const app of [
    ...["1.2.3", digest, "1.x"].map(application),
    release({ tag: "1.2.3" }),
    release({ tag: "9.9.9", digest }),
  ])
    assert.match(String(at(value(await renderer.render(jobOf(app, tree))), 0, "data", "values")), /"a":"prod"/);
  assertRefused(await renderer.render(jobOf(application(`sha256:${"0".repeat(64)}`), tree)), /has no version sha256:0/);
});

test("an Application's values file may be an allowed address", async (t) => {
  served.set("/files/prod.yaml", "a: remote\n");
  const [tree, helm] = [treeOf(t, chart("web")), { valueFiles: [`${home}/files/prod.yaml`] }];
  const render = (allowedRemotes: readonly string[]) =>
    renderer.render(jobOf(argo({ path: ".", helm }), { ...tree, allowedRemotes }));
  assert.match(JSON.stringify(value(await render([`${home}/files`]))), /remote/);
  assertRefused(await render([]), /allowedRemotes/);
});

test("Guarantee (git): no render holds a made-up ARGOCD_APP_REVISION", async (t) => {
  const render = (written: JsonObject) => {
    const files = { "Chart.yaml": metadata("web"), "templates/all.yaml": stringify(written, { lineWidth: 0 }) };
    const helm = { parameters: [{ name: "commit", value: "$ARGOCD_APP_REVISION_SHORT" }] };
    return renderer.render(jobOf(argo({ path: ".", helm }), treeOf(t, files)));
  };
  const pod = (annotations: JsonObject, variable: JsonObject, image = "web:1") => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "web", namespace: "shop", annotations: { team: "shop", ...annotations } },
    spec: { containers: [{ image, env: [{ name: "COMMIT", ...variable }] }] },
  });
  const [plain, hashed] = ["x{{ .Values.commit }}", "x{{ sha256sum .Values.commit }}"];
  assert.deepEqual(value(await render(pod({ commit: hashed }, { value: plain }))), [pod({}, {})]);
  assert.equal(value(await render(configMap("web", { random: "x{{ randAlpha 20 }}" }))).length, 1);
  assertRefused(await render(pod({}, {}, `web:${hashed}`)), /decides containers\.0\.image of Pod web/);
  assertRefused(await render(configMap(plain)), /decides metadata\.name of ConfigMap x…/);
});
