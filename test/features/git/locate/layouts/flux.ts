// Layouts for Flux, after flux2-kustomize-helm-example and Flux's guides.
import { parse } from "yaml";
import { appOf, deployment, image, noVariable, type Row, replicas, repoURL, variable } from "../layout.ts";
import { chart } from "./charts.ts";
import { bases } from "./kustomize.ts";

const source = {
  apiVersion: "source.toolkit.fluxcd.io/v1",
  kind: "GitRepository",
  metadata: { name: "deploy", namespace: "shop" },
  spec: { url: repoURL, ref: { branch: "main" } },
};
const sourceRef = "sourceRef: {kind: GitRepository, name: deploy}";
const head = (group: string, kind: string, name: string) =>
  `apiVersion: ${group}\nkind: ${kind}\nmetadata:\n  name: ${name}\n  namespace: shop\n`;
const kustomization = (name: string, path: string, more = "") =>
  `${head("kustomize.toolkit.fluxcd.io/v1", "Kustomization", name)}spec:\n  path: ./${path}\n  ${sourceRef}\n  targetNamespace: shop\n${more}`;
const releaseHead = head("helm.toolkit.fluxcd.io/v2", "HelmRelease", "web");
const release = (more: string, settings = "") =>
  `${releaseHead}spec:\n  chart:\n    spec:\n      chart: ./chart\n      ${sourceRef}\n${settings}${more}`;
const flux = (text: string, ...related: string[]) =>
  appOf(parse(text), parse(text).metadata.name, [source, ...related.map((one) => parse(one))]);

const set = [image("shop/web:v2")];
const tagged = "  values:\n    image:\n      tag: v1\n";
const root = flux(kustomization("root", "cluster"));
const inRoot = (text: string, files: Row["files"], ...related: string[]) => ({
  files: { ...files, "cluster/web.yaml": [text, ...related].join("---\n") },
  app: flux(text, ...related),
  parent: root,
});
const viaRoot = { changes: ["root", "web"], renders: 6 };

/** A release in a base, and a patch of it for each environment. */
const patched = (base: string, patch: string, live: string) => ({
  files: {
    ...chart("chart"),
    "apps/base/kustomization.yaml": "resources:\n  - release.yaml\n",
    "apps/base/release.yaml": release(base),
    "apps/production/kustomization.yaml":
      "resources:\n  - ../base\npatches:\n  - path: values.yaml\n    target:\n      kind: HelmRelease\n",
    "apps/production/values.yaml": `${releaseHead}spec:\n${patch}`,
    "apps/staging/kustomization.yaml": "resources:\n  - ../base\n",
  },
  app: flux(release(live)),
  parent: flux(kustomization("root", "apps/production")),
  others: [flux(kustomization("staging", "apps/staging"))],
});
const valuesFile = "      valuesFiles: [./chart/values.yaml, ./chart/values-prod.yaml]\n";
const withValuesFile = { ...chart("chart"), "chart/values-prod.yaml": "image:\n  tag: v1\n" };
const fromVariable = {
  "web/web.yaml": deployment("web", `shop/web:\${VERSION}`),
  "web/kustomization.yaml": "resources: [web.yaml]\n",
};
const substituted = kustomization("web", "web", "  postBuild:\n    substitute:\n      VERSION: v1\n");

const generator = `${head("source.extensions.fluxcd.io/v1beta1", "ArtifactGenerator", "fleet")}spec:
  sources: [{alias: repo, kind: GitRepository, name: deploy}]
  artifacts:
    - name: apps
      originRevision: "@repo"
      copy:
        - {from: "@repo/apps/base/**", to: "@artifact/base/"}
        - {from: "@repo/apps/production/**", to: "@artifact/production/"}
`;
const generated = (name: string, text: string) =>
  flux(kustomization(name, "production").replace(sourceRef, "sourceRef: {kind: ExternalArtifact, name: apps}"), text);
const merging = generator.replace('production/"', 'production/", strategy: Merge');

export const fluxRows: readonly Row[] = [
  {
    name: "a HelmRelease that an ArtifactGenerator copies",
    ...patched(tagged, "  interval: 5m\n", tagged),
    parent: generated("root", generator),
    set,
    gives: { "apps/production/values.yaml": ["+  values:", "+    image:", "+      tag: v2"] },
    ...viaRoot,
  },
  {
    name: "an ArtifactGenerator that merges files",
    files: { "apps/production/web.yaml": deployment("web", "shop/web:v1") },
    app: generated("web", merging),
    set,
    gives: /^cannot-render: .*ExternalArtifact shop\/apps comes from ArtifactGenerator fleet, which renames, merges/,
  },
  {
    name: "a file that such a generator copies for another app",
    files: { "apps/production/web.yaml": deployment("web", "shop/web:v1") },
    app: flux(kustomization("web", "apps/production")),
    others: [generated("other", merging)],
    set,
    gives: /may change other/,
  },
  {
    name: "a new variable in the values of a HelmRelease",
    ...inRoot(release(tagged), chart("chart", { more: "          env: {{ toJson .Values.env }}\n" })),
    set: [variable("MODE", "007")],
    undo: [noVariable("MODE")],
    gives: { "cluster/web.yaml": ["+    env:", "+      - name: MODE", '+        value: "007"'] },
    ...viaRoot,
  },
  {
    name: "a Kustomization of a folder without a kustomization.yaml",
    files: { "web/app/web.yaml": deployment("web", "shop/web:v1") },
    app: flux(kustomization("web", "web")),
    set,
    gives: { "web/app/web.yaml": ["-          image: shop/web:v1", "+          image: shop/web:v2"] },
  },
  {
    name: "images in the Kustomization",
    ...inRoot(kustomization("web", "overlays/staging", "  images:\n    - name: shop/web\n      newTag: v1\n"), bases),
    set,
    gives: { "cluster/web.yaml": ["-      newTag: v1", "+      newTag: v2"] },
    ...viaRoot,
  },
  {
    name: "a variable of the Kustomization",
    ...inRoot(substituted, fromVariable),
    set,
    gives: { "cluster/web.yaml": ["-      VERSION: v1", "+      VERSION: v2"] },
    ...viaRoot,
  },
  {
    name: "a variable that is not in Git",
    files: fromVariable,
    app: flux(substituted),
    set,
    gives: /The app's own definition may set it/,
  },
  {
    name: "values in the environment's patch of a HelmRelease",
    ...patched("", tagged, tagged),
    set,
    gives: { "apps/production/values.yaml": ["-      tag: v1", "+      tag: v2"] },
    ...viaRoot,
  },
  {
    name: "values in the base's HelmRelease",
    ...patched("  values:\n    replicaCount: 2\n", "  interval: 5m\n", "  values:\n    replicaCount: 2\n"),
    set: [replicas(3)],
    gives: { "apps/production/values.yaml": ["+  values:", "+    replicaCount: 3"] },
    ...viaRoot,
  },
  {
    name: "values in a ConfigMap",
    ...inRoot(
      release("  valuesFrom:\n    - {kind: ConfigMap, name: settings}\n"),
      chart("chart"),
      `${head("v1", "ConfigMap", "settings")}data:\n  values.yaml: |\n    image:\n      tag: v1\n`,
    ),
    set,
    gives: { "cluster/web.yaml": ["-      tag: v1", "+      tag: v2"] },
    ...viaRoot,
  },
  {
    name: "valuesFiles of a chart that follows each commit",
    files: withValuesFile,
    app: flux(release("", `${valuesFile}      reconcileStrategy: Revision\n`)),
    set,
    gives: { "chart/values-prod.yaml": ["-  tag: v1", "+  tag: v2"] },
  },
  {
    name: "valuesFiles of a chart that follows its version",
    files: withValuesFile,
    app: flux(release("", valuesFile)),
    set,
    gives: /only with a new version of the chart/,
  },
  {
    name: "a marker of the image automation in the base",
    ...patched(tagged.replace("v1", 'v1 # {"$imagepolicy": "shop:web:tag"}'), "  interval: 5m\n", tagged),
    set,
    gives: /^owner-reverts: .* in apps\/base\/release.yaml/,
  },
];
