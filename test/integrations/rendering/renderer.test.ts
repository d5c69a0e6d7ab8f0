// Tests what the renderer does without kustomize and helm: plain directories, inputs, and refusals before a program runs.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { after, test } from "node:test";
import { stringify } from "yaml";
import { type JsonObject, textAt } from "../../../src/core/json/json.ts";
import type { RenderedApp } from "../../../src/core/ports/rendering.ts";
import { serveFiles } from "../../support/chart-repository.ts";
import { plainRenderer } from "../../support/real-renderer.ts";
import {
  argo,
  assertRefused,
  type Content,
  configMap,
  deployment,
  fluxKustomization,
  gitSource,
  helmRelease,
  jobOf,
  namesOf,
  rolesOf,
  treeOf,
  value,
} from "./jobs.ts";

const renderer = plainRenderer();
after(() => renderer.close());
const chart = { "chart/Chart.yaml": { apiVersion: "v2", name: "web", version: "1.0.0" }, "chart/values.yaml": "" };

test("a directory gives its manifests with the app's namespace, and passes over other files", async (t) => {
  const tree = treeOf(t, {
    "app/a.yaml": `${stringify(configMap("a"))}---\n# nothing\n---\n${stringify({ apiVersion: "v1", kind: "Namespace", metadata: { name: "n1" } })}`,
    "app/b.json": JSON.stringify({ apiVersion: "v1", kind: "List", items: [configMap("b")] }),
    "app/c.yml": { ...configMap("c"), metadata: { name: "c", namespace: "other" } },
    "app/d.yaml": { apiVersion: "example.com/v1", kind: "Issuer", metadata: { name: "d" } },
    "app/linked.yaml": "-> ../shared/e.yaml",
    "app/skipped.yaml": `# +argocd:skip-file-rendering\n${stringify(configMap("skipped"))}`,
    "app/values.yaml": "replicas: {{ broken",
    "app/deep/f.yaml": configMap("f"),
    "app/deep/g.yaml": configMap("g"),
    "shared/e.yaml": configMap("e"),
  });
  const app = argo({ path: "./app/" }, { resources: [{ group: "example.com", kind: "Issuer", name: "d" }] });
  assert.deepEqual(namesOf(await renderer.render(jobOf(app, tree))), [
    "shop/a",
    "/n1",
    "shop/b",
    "other/c",
    "/d",
    "shop/e",
  ]);
  const some = argo({ path: "app", directory: { recurse: true, include: "{deep/*,linked.yaml}", exclude: "*g.yaml" } });
  assert.deepEqual(namesOf(await renderer.render(jobOf(some, tree))), ["shop/f", "shop/e"]);
  assert.deepEqual(rolesOf(await renderer.inputs(jobOf(some, tree))), [
    "manifest app/deep/f.yaml",
    "manifest shared/e.yaml",
    "folder app",
  ]);
});

test("an edit counts for one render of the first tree, and a later source wins", async (t) => {
  const first = treeOf(t, {
    "app/a.yaml": configMap("a", { from: "first" }),
    "app/b.yaml": configMap("b", { from: "first" }),
  });
  const second = treeOf(t, { "app/a.yaml": configMap("a", { from: "second" }) }, "second");
  const job = jobOf(argo([{ path: "app" }, { repoURL: "second", path: "app" }]), first, second);
  const edited = new Map(["a", "b"].map((name) => [`app/${name}.yaml`, stringify(configMap(name, { from: "edit" }))]));
  const origins = async (given = job) => value(await renderer.render(given)).map((one) => textAt(one, "data", "from"));
  assert.deepEqual(await origins({ ...job, edited }), ["second", "edit"]);
  assert.deepEqual(await origins(), ["second", "first"]);
  assert.match(readFileSync(join(first.directory, "app/b.yaml"), "utf8"), /first/);
  assertRefused(await renderer.render({ ...job, trees: [first] }), /also reads second at main/);
});

test("a render may have more objects than a person may paste", async (t) => {
  const many = Array.from({ length: 1_100 }, (_, index) => `apiVersion: v1\nkind: A\nmetadata: {name: a${index}}\n`);
  const job = jobOf(argo({ path: "." }), treeOf(t, { "all.yaml": many.join("---\n") }));
  assert.equal(value(await renderer.render(job)).length, 1_100);
});

test("the inputs of a kustomization go from the overlay to the base, and follow an edit", async (t) => {
  const tree = treeOf(t, {
    "prod/kustomization.yaml": {
      resources: ["../base", "https://example.com/more.yaml"],
      patches: [{ path: "first.yaml" }, { path: "second.yaml" }],
      configMapGenerator: [{ name: "c", files: ["key=settings.txt"] }],
      helmCharts: [{ name: "redis", valuesFile: "redis.yaml" }],
    },
    ...Object.fromEntries(
      ["first.yaml", "second.yaml", "settings.txt", "redis.yaml", "unused.yaml"].map((name) => [`prod/${name}`, ""]),
    ),
    "base/kustomization.yml": { resources: ["web.yaml"] },
    "base/web.yaml": deployment("web"),
  });
  const job = jobOf(argo({ path: "prod" }), tree);
  assert.deepEqual(rolesOf(await renderer.inputs(job)), [
    "kustomization prod/kustomization.yaml",
    "patch prod/second.yaml",
    "patch prod/first.yaml",
    "other prod/settings.txt",
    "values prod/redis.yaml",
    "kustomization base/kustomization.yml",
    "manifest base/web.yaml",
  ]);
  assert.equal(
    await renderer.inputs(jobOf(argo({ path: "prod" }), tree)),
    await renderer.inputs(job),
    "they are cached",
  );
  const edited = new Map([["prod/kustomization.yaml", "resources: [unused.yaml]"]]);
  assert.deepEqual(rolesOf(await renderer.inputs({ ...job, edited })).slice(1), ["manifest prod/unused.yaml"]);
  assert.deepEqual(await renderer.inputs({ ...job, trees: [{ ...tree, matches: () => false }] }), []);
});

test("the inputs of a chart go from the last values file to the chart's own", async (t) => {
  const tree = treeOf(t, {
    ...chart,
    "chart/Chart.yaml": { name: "web", dependencies: [{ name: "common", repository: "file://../common" }] },
    "chart/.argocd-source-web.yaml": { helm: { valueFiles: ["/all.yaml", "missing.yaml", "../prod.yaml"] } },
    "common/Chart.yaml": "",
    "all.yaml": "",
    "prod.yaml": "",
  });
  const inputsOf = async (app: RenderedApp) => rolesOf(await renderer.inputs(jobOf(app, tree)));
  const ofChart = [
    "values prod.yaml",
    "values all.yaml",
    "defaults chart/values.yaml",
    "folder chart",
    "folder common",
  ];
  assert.deepEqual(await inputsOf(argo({ path: "chart" })), ["other chart/.argocd-source-web.yaml", ...ofChart]);
  const valuesFiles = ["chart/values.yaml", "all.yaml", "./prod.yaml"];
  assert.deepEqual(await inputsOf(helmRelease({ chart: "./chart", valuesFiles })), ofChart);
  const published = { repoURL: "registry.example.com", chart: "web", helm: { valueFiles: ["$values/prod.yaml"] } };
  assert.deepEqual(await inputsOf(argo([published, { ref: "values" }])), ["values prod.yaml"]);
});

test("without a kustomization, Flux reads every file that its source does not ignore", async (t) => {
  const files = {
    ".github/ci.yaml": "",
    ".sops.yaml": "",
    "a.yaml": "",
    "apps/b.yml": "",
    "apps/c.json": "",
    "apps/own/kustomization.yaml": "",
    "apps/own/unlisted.yaml": "",
    "apps/test/d.yaml": "",
  };
  const inputsOf = async (more: Content, spec: JsonObject = {}) =>
    rolesOf(await renderer.inputs(jobOf(fluxKustomization({}, [gitSource(spec)]), treeOf(t, { ...files, ...more }))));
  const apps = ["kustomization apps/own/kustomization.yaml", "manifest apps/b.yml"];
  assert.deepEqual(await inputsOf({}), ["manifest apps/test/d.yaml", ...apps, "manifest a.yaml", "folder ."]);
  assert.deepEqual(await inputsOf({ ".sourceignore": "# all\n/*\n!/apps/\n" }, { ignore: "test/" }), [
    "other .sourceignore",
    ...apps,
    "folder .",
  ]);
});

const withKustomization = (content: JsonObject): Content => ({ "app/kustomization.yaml": content });
const everyField = (reference: string): readonly JsonObject[] => [
  ...[
    "resources",
    "bases",
    "components",
    "crds",
    "configurations",
    "patchesStrategicMerge",
    "transformers",
    "generators",
    "validators",
  ].map((key) => ({ [key]: [reference] })),
  ...["patches", "patchesJson6902", "replacements"].flatMap((key) => [
    { [key]: [{ path: reference }] },
    { [key]: [{ Path: reference }] },
  ]),
  ...["configMapGenerator", "secretGenerator"].flatMap((key) =>
    [{ files: [`key=${reference}`] }, { envs: [reference] }, { env: reference }].map((one) => ({ [key]: [one] })),
  ),
  { openapi: { path: reference } },
  ...[{ valuesFile: reference }, { additionalValuesFiles: [reference] }, { ValuesFile: reference }].map((values) => ({
    helmGlobals: { chartHome: ".." },
    helmCharts: [{ name: "chart", ...values }],
  })),
  ...[
    { kind: "PatchJson6902Transformer", path: reference },
    { kind: "PatchStrategicMergeTransformer", paths: [reference] },
    { kind: "ReplacementTransformer", replacements: [{ path: reference }] },
    { kind: "ReplacementTransformer", replacements: [{ Path: reference }] },
    { kind: "ConfigMapGenerator", files: [reference] },
    { kind: "HelmChartInflationGenerator", chartHome: "..", name: "chart", valuesFile: reference },
  ].map((plugin) => ({ generators: [stringify({ apiVersion: "builtin", ...plugin })] })),
  { Resources: [reference] },
  { transformers: [stringify({ apiVersion: "builtin", kind: "PatchTransformer", path: reference })] },
];

test("Guarantee (git): no path or link in a repository makes a render read a file outside it", async (t) => {
  const outside = treeOf(t, { "secret.yaml": configMap("secret") }).directory;
  const says = /leads out of the repository|does not support “(Path|Resources|ValuesFile)”/;
  const tree = treeOf(t, {
    ...chart,
    ...withKustomization({}),
    "app/link": `-> ${outside}`,
    "plain/a.yaml": `-> ../../${basename(outside)}/secret.yaml`,
  });
  for (const reference of [`../../${basename(outside)}/secret.yaml`, `${outside}/secret.yaml`, "link/secret.yaml"])
    for (const content of everyField(reference)) {
      const edited = new Map([["app/kustomization.yaml", stringify(content)]]);
      assertRefused(await renderer.render({ ...jobOf(argo({ path: "app" }), tree), edited }), says);
    }
  const apps = [
    argo({ path: "plain" }),
    argo({ path: "../elsewhere" }),
    argo({ path: "chart", helm: { valueFiles: ["../plain/a.yaml"] } }),
    argo({ path: "chart", helm: { fileParameters: [{ name: "a", path: "/../secret.yaml" }] } }),
    helmRelease({ chart: "chart", valuesFiles: ["../secret.yaml"] }),
  ];
  for (const app of apps) assertRefused(await renderer.render(jobOf(app, tree)), says);
  const fileParameters = [{ name: `a=${outside}/secret.yaml,b`, path: "values.yaml" }];
  assertRefused(
    await renderer.render(jobOf(argo({ path: "chart", helm: { fileParameters } }), tree)),
    /file parameter/,
  );
});

test("Guarantee (git): a render loads no remote base or file that the repository's settings do not allow", async (t) => {
  const tree = treeOf(t, { ...chart, ...withKustomization({ resources: ["../base"] }), "base/kustomization.yaml": "" });
  const server = await serveFiles(t);
  const job = jobOf(argo({ path: "app" }), { ...tree, allowedRemotes: [`${server.url}/acme`] });
  const render = (content: JsonObject) =>
    renderer.render({ ...job, edited: new Map([["base/kustomization.yaml", stringify(content)]]) });
  for (const content of everyField(`${server.url}/other/a.yaml`))
    assertRefused(await render(content), /not among the repository's allowedRemotes|does not support/);
  const paths = ["acme-other/a", "acme/../other/a", "acme/%2e%2e/other/a"].map((path) => `${server.url}/${path}`);
  for (const address of [...paths, "git@127.0.0.1:a/b", `git::${server.url}/a/b`, "file:///a/b"])
    assertRefused(await render({ resources: [address] }), /allowedRemotes/);
});

test("Guarantee (git): what the bot can't render as the controller would is refused by name", async (t) => {
  const plugin = stringify({ apiVersion: "example.com/v1", kind: "vault" });
  const inflator = stringify({ apiVersion: "builtin", kind: "HelmChartInflationGenerator" });
  const [app, inChart] = [argo({ path: "app" }), (helm: JsonObject) => argo({ path: "chart", helm })];
  const fromChart = (spec: JsonObject) => helmRelease({ chart: "chart" }, spec);
  const encrypted = {
    ...withKustomization({ secretGenerator: [{ envs: ["a.env"] }] }),
    "app/a.env": "A=ENC[AES256_GCM,data:x]",
  };
  const cases: readonly (readonly [RenderedApp, Content, RegExp])[] = [
    [argo({ path: "chart", plugin: {} }), {}, /plugins/],
    [argo({ path: "chart" }, { sourceType: "Plugin" }), {}, /plugins/],
    [
      { ...app, object: { ...app.object, spec: { sourceHydrator: { drySource: { path: "a" } } } } },
      {},
      /sourceHydrator/,
    ],
    [app, { "app/main.jsonnet": "{}" }, /Jsonnet/],
    [app, { "app/loop.yaml": "-> loop.yaml" }, /leads in a circle/],
    [app, withKustomization({ generators: [plugin] }), /the plugin vault/],
    [app, withKustomization({ generators: [inflator] }), /has no “repo”, and there is no folder/],
    [fluxKustomization({ path: "app" }), withKustomization({ helmCharts: [{ name: "a" }] }), /Flux does not render/],
    [argo({ path: "app", kustomize: { version: "v3" } }), withKustomization({}), /“version”/],
    [inChart({ future: true }), {}, /“future”/],
    [inChart({ valueFiles: ["secrets://values.yaml"] }), {}, /as a values file/],
    [inChart({ valueFiles: ["{a,b}/*.yaml"] }), {}, /the pattern/],
    [inChart({ releaseName: "--post-renderer=sh" }), {}, /not a valid name/],
    [
      argo({ repoURL: "https://charts.example.com", chart: "web", targetRevision: "1.0.0" }),
      {},
      /no configured chart repository/,
    ],
    [argo({ repoURL: "https://charts.example.com", chart: "web", targetRevision: "1.x" }), {}, /the range “1.x”/],
    [fromChart({ valuesFrom: [{ kind: "Secret", name: "db" }] }), {}, /values from Secret db/],
    [fromChart({ valuesFrom: [{ kind: "ConfigMap", name: "db", optional: true }] }), {}, /ConfigMap db is missing/],
    [fromChart({ upgrade: { preserveValues: true } }), {}, /preserveValues/],
    [fluxKustomization({ path: "app", decryption: { provider: "sops" } }), encrypted, /a.env is encrypted/],
    [fluxKustomization({}, []), {}, /GitRepository flux\/source is missing/],
  ];
  for (const [one, files, says] of cases)
    assertRefused(await renderer.render(jobOf(one, treeOf(t, { ...chart, ...files }))), says);
});

test("Guarantee (git): no field of helmCharts becomes a flag of Helm, an address or a path outside the repository", async (t) => {
  const tree = treeOf(t, { ...chart, ...withKustomization({}), "base/kustomization.yaml": "" });
  const entry = (more: JsonObject) => ({ helmGlobals: { chartHome: ".." }, helmCharts: [{ name: "chart", ...more }] });
  const cases: readonly (readonly [JsonObject, RegExp])[] = [
    ...["releaseName", "namespace", "kubeVersion"].map(
      (field) => [entry({ [field]: "--debug" }), new RegExp(`not a valid ${field}`)] as const,
    ),
    [entry({ apiVersions: ["v1", "--debug"] }), /not a valid apiVersions/],
    [entry({ nameTemplate: '{{ env "HOME" }}' }), /not a valid nameTemplate/],
    [entry({ extraArgs: ["--debug"] }), /“extraArgs”/],
    [{ namespace: "--debug", resources: ["../base"] }, /not a valid namespace/],
    [entry({ name: "../chart" }), /leads out of the repository/],
    [{ ...entry({}), helmGlobals: { chartHome: tree.directory } }, /leads out of the repository/],
    [entry({ name: "--debug", repo: "https://127.0.0.1:1", version: "1.0.0" }), /no configured chart repository/],
    [entry({ name: "web", repo: "oci://127.0.0.1:1", version: "1.0.0" }), /no configured chart repository/],
    [entry({ name: "web", repo: "oci://127.0.0.1:1" }), /the range “\*”/],
    [{ helmChartInflationGenerator: [{ chartName: "chart" }] }, /“helmChartInflationGenerator”/],
  ];
  for (const [content, says] of cases) {
    const edited = new Map(
      Object.entries({ app: content, base: entry({}) }).map(([folder, one]) => [
        `${folder}/kustomization.yaml`,
        stringify(one),
      ]),
    );
    assertRefused(await renderer.render({ ...jobOf(argo({ path: "app" }), tree), edited }), says);
  }
});

test("patterns give the values files in Argo CD's order, and a file that is named keeps its own place", async (t) => {
  const names = ["a.yaml", "z.yaml", "last.yaml", "eu/b.yaml", "eu/notes.txt", "x1.yml", "x2.yml"];
  const tree = treeOf(t, { ...chart, ...Object.fromEntries(names.map((name) => [`envs/${name}`, ""])) });
  const valueFiles = ["../envs/**/*.yaml", "/envs/x[!1].y?l", "../envs/last.yaml"];
  const roles = rolesOf(await renderer.inputs(jobOf(argo({ path: "chart", helm: { valueFiles } }), tree)));
  assert.deepEqual(
    roles.filter((role) => role.startsWith("values")).toReversed(),
    ["a.yaml", "z.yaml", "eu/b.yaml", "x2.yml", "last.yaml"].map((name) => `values envs/${name}`),
  );
  const unmatched = argo({ path: "chart", helm: { valueFiles: ["none-*.yaml"] } });
  assertRefused(await renderer.render(jobOf(unmatched, tree)), /no values file matches chart\/none-\*\.yaml/);
});

test("a missing program is refused with what to install", async (t) => {
  const tree = treeOf(t, { ...chart, ...withKustomization({}) });
  for (const [path, program] of Object.entries({ app: "kustomize", chart: "helm" })) {
    const { hint } = assertRefused(await renderer.render(jobOf(argo({ path }), tree)), /is not on its PATH/);
    assert.match(hint, new RegExp(`install ${program}`));
  }
});
