// Renders kustomizations of Argo CD and Flux with the real kustomize, and compares them with what it builds by hand.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { after, test } from "node:test";
import { parseAllDocuments, stringify } from "yaml";
import { at, type JsonObject, textAt } from "../../../src/core/json/json.ts";
import { withVariableNames } from "../../../src/kubernetes/gitops/placeholders.ts";
import { tarball } from "../../support/chart-repository.ts";
import { realRenderer, renderingPath } from "../../support/real-renderer.ts";
import {
  argo,
  assertRefused,
  configMap,
  deployment,
  fluxKustomization,
  gitSource,
  inFlux,
  jobOf,
  namesOf,
  treeOf,
  value,
} from "./jobs.ts";

const renderer = await realRenderer();
after(() => renderer.close());
const env = { PATH: await renderingPath() };
const byHand = (cwd: string, ...args: readonly string[]): unknown[] =>
  parseAllDocuments(execFileSync("kustomize", args, { cwd, env, encoding: "utf8" })).map((one) => one.toJS());
const imageOf = (object: JsonObject | undefined): string =>
  textAt(object, "spec", "template", "spec", "containers", 0, "image");
const annotate = (key: string) =>
  stringify({ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web", annotations: { [key]: "set" } } });
const builtin = (kind: string, rest: JsonObject) =>
  stringify({ apiVersion: "builtin", kind, metadata: { name: "one" }, ...rest });

const layout = {
  "base/kustomization.yaml": { resources: ["web.yaml", "worker.yaml"] },
  "base/web.yaml": deployment("web", "registry.example.com:5000/web:1"),
  "base/worker.yaml": "-> ../shared/worker.yaml",
  "shared/worker.yaml": deployment("worker", "worker:1"),
  "debug/kustomization.yaml": {
    kind: "Component",
    apiVersion: "kustomize.config.k8s.io/v1alpha1",
    resources: ["a.yaml"],
  },
  "debug/a.yaml": configMap("debug"),
  "prod/patch.yaml": annotate("file"),
  "prod/by-transformer.yaml": annotate("transformer"),
  "prod/transformers.yaml": `${builtin("PatchTransformer", { path: "by-transformer.yaml" })}---\n${builtin("LabelTransformer", { labels: { a: "b" }, fieldSpecs: [{ path: "metadata/labels", create: true }] })}`,
  "prod/settings.txt": "one",
  "prod/a.env": "A=1\n",
  "prod/kustomization.yaml": {
    namespace: "shop",
    resources: ["../base/"],
    images: [{ name: "worker", newName: "mirror/worker", newTag: "2" }],
    replicas: [{ name: "web", count: 2 }],
    patches: [{ path: "patch.yaml" }],
    patchesStrategicMerge: [annotate("inline")],
    transformers: ["transformers.yaml"],
    configMapGenerator: [
      { name: "settings", files: ["settings.txt", "other=settings.txt"], envs: ["a.env"], literals: ["B=ü"] },
    ],
  },
};

test("an overlay renders as kustomize builds it", async (t) => {
  const tree = treeOf(t, layout);
  const expected = byHand(tree.directory, "build", "--load-restrictor=LoadRestrictionsNone", "prod");
  assert.deepEqual(await renderer.render(jobOf(argo({ path: "prod" }), tree)), expected);
});

test("an Application's overrides do what Argo CD's calls of kustomize edit do", async (t) => {
  const images = ["registry.example.com:5000/web:3", "worker=*:4@sha256:ab"];
  const kustomize = {
    images,
    namePrefix: "a-",
    nameSuffix: "-z",
    namespace: "other",
    replicas: [{ name: "web", count: "5" }],
    commonLabels: { app: "$ARGOCD_APP_NAME" },
    commonAnnotations: { note: "$KEPT" },
    components: ["../debug", "../missing"],
    ignoreMissingComponents: true,
    patches: [{ patch: annotate("app") }],
  };
  const rendered = value(await renderer.render(jobOf(argo({ path: "prod", kustomize }), treeOf(t, layout))));
  const folder = join(treeOf(t, layout).directory, "prod");
  const edits = `set image ${images.join(" ")}, set nameprefix a-, set namesuffix -- -z, set namespace other, set replicas web=5,
    add label app:web, add annotation note:$KEPT, add component ../debug`;
  for (const edit of edits.split(/,\s+/)) byHand(folder, "edit", ...edit.split(" "));
  byHand(folder, "edit", "add", "patch", "--patch", annotate("app"));
  assert.deepEqual(rendered, byHand(folder, "build", "--load-restrictor=LoadRestrictionsNone"));
  assert.equal(imageOf(rendered.at(-1)), "mirror/worker:4@sha256:ab");
});

test("a Flux Kustomization adds its settings to the folder's, or to a generated kustomization", async (t) => {
  const tree = treeOf(t, {
    ...layout,
    "plain/a.yaml": configMap("a"),
    "plain/deep/kustomization.yaml": { resources: ["../../base"] },
    "empty/README.md": "",
  });
  const render = async (spec: JsonObject) => value(await renderer.render(jobOf(fluxKustomization(spec), tree)));
  const objects = await render({
    path: "./prod",
    targetNamespace: "other",
    images: [{ name: "worker", newTag: "9" }],
    components: ["../debug"],
    patches: [{ patch: "- {op: replace, path: /spec/replicas, value: 7}", target: { name: "worker" } }],
    commonMetadata: { labels: { team: "shop" } },
  });
  const worker = objects.at(-1);
  assert.deepEqual([imageOf(worker), at(worker, "spec", "replicas")], ["mirror/worker:9", 7]);
  assert.deepEqual(at(worker, "metadata", "labels"), { a: "b", team: "shop" });
  assert.ok(namesOf(objects).includes("other/debug"));
  assert.deepEqual(namesOf(await render({ path: "/plain", targetNamespace: "shop" })), [
    "shop/a",
    "shop/web",
    "shop/worker",
  ]);
  assert.deepEqual(await render({ path: "empty" }), []);
});

test("Flux's variables are filled into the text, unless a Secret may set them", async (t) => {
  const variable = (expression: string): string => `$\{${expression}}`;
  const data = { a: variable("A"), b: variable("B:=fallback"), c: `$${variable("A")} $A`, count: variable("COUNT") };
  const off = {
    ...configMap("off", data),
    metadata: { name: "off", labels: { "kustomize.toolkit.fluxcd.io/substitute": "disabled" } },
  };
  const tree = treeOf(t, { "a.yaml": configMap("a", data), "off.yaml": off });
  const related = [gitSource(), inFlux("ConfigMap", "vars", { data: { A: "map", B: "", COUNT: "3" } })];
  const render = (...substituteFrom: readonly JsonObject[]) =>
    renderer.render(
      jobOf(fluxKustomization({ postBuild: { substitute: { A: "own" }, substituteFrom } }, related), tree),
    );
  const [map, secret] = [
    { kind: "ConfigMap", name: "vars" },
    { kind: "Secret", name: "hidden" },
  ];
  const filled = { a: "own", b: "fallback", c: `${variable("A")} $A`, count: 3 };
  assert.deepEqual(
    value(await render(secret, map)).map((one) => one.data),
    [filled, data],
  );
  const [hidden] = value(await render(map, { ...secret, optional: true })).map((one) => JSON.stringify(one.data));
  assert.equal(
    withVariableNames(hidden ?? ""),
    JSON.stringify({ ...filled, b: variable("B"), count: variable("COUNT") }),
  );
  assertRefused(await render(secret, { ...map, name: "other" }), /the variable B may come from ConfigMap other/);
});

test("Guarantee (git): an allowed remote base is checked like the repository's own files", async (t) => {
  const [files, asked] = [new Map<string, string | Buffer>(), [] as string[]];
  const server = createServer(({ url = "" }, response) => {
    asked.push(url);
    if (url === "/acme/moved.yaml") response.writeHead(302, { location: "/other/a.yaml" }).end();
    else response.writeHead(files.has(url) ? 200 : 404).end(files.get(url));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close());
  const home = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  files.set("/acme/a.yaml", stringify(configMap("file"))).set("/other/a.yaml", stringify(configMap("other")));
  files.set(
    "/acme/bases/archive/v1.tar.gz",
    tarball([
      ["bases-1/good/kustomization.yaml", "resources: [../a.yaml]"],
      ["bases-1/bad/kustomization.yaml", `resources: ["${home}/other/a.yaml"]`],
      ["bases-1/a.yaml", stringify(configMap("base"))],
    ]),
  );
  const render = (...resources: readonly string[]) =>
    renderer.render(
      jobOf(argo({ path: "." }), {
        ...treeOf(t, { "kustomization.yaml": { resources } }),
        allowedRemotes: [`${home}/acme`],
      }),
    );
  assert.deepEqual(namesOf(await render(`${home}/acme/a.yaml`, `${home}/acme/bases//good?ref=v1`)), [
    "shop/base",
    "shop/file",
  ]);
  assertRefused(await render(`${home}/acme/bases.git/bad?ref=v1`), /other\/a.yaml, which is not among/);
  assertRefused(await render(`${home}/acme/moved.yaml`), /can't be downloaded/);
  assert.equal(asked.includes("/other/a.yaml"), false);
});

test("kustomize's error is shown without the temporary folder", async (t) => {
  const tree = treeOf(t, {
    "kustomization.yaml": { resources: ["a.yaml", "b.yaml"] },
    "a.yaml": configMap("a"),
    "b.yaml": configMap("a"),
  });
  const { message } = assertRefused(
    await renderer.render(jobOf(argo({ path: "." }), tree)),
    /kustomize failed: .*already registered/,
  );
  assert.doesNotMatch(message, /countersign-render/);
});
