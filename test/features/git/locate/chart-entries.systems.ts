// Tests `locate` on charts that Kustomize renders, and on patterns as values files, with the real kustomize and helm.
import { after, test } from "node:test";
import { openManifests } from "../../../../src/integrations/yaml/manifests.ts";
import { tarball } from "../../../support/chart-repository.ts";
import { realRenderer } from "../../../support/real-renderer.ts";
import { checkRow } from "./check-row.ts";
import { argo, image, type Row, replicas } from "./layout.ts";
import { chart } from "./layouts/charts.ts";

const url = "https://charts.example.com";
const fetch = async ({ name }: { readonly name: string }) => ({
  digest: "",
  bytes: tarball(Object.entries(chart(name, {}, name))),
});
const renderer = await realRenderer({ chartRepositories: () => [{ name: "charts", url, offers: () => true, fetch }] });
const ports = { renderer, manifests: openManifests({ deadlineMs: 120_000 }) };
after(() => Promise.all([renderer.close(), ports.manifests.close()]));

const [overlay, values] = ["prod/kustomization.yaml", "prod/values.yaml"];
const entry = (more = "", name = "web") =>
  `  - name: ${name}\n    repo: ${url}\n    version: 1.0.0\n    releaseName: ${name}\n${more}`;
const charts = (...entries: readonly string[]) => `helmCharts:\n${entries.join("")}`;
const inline = "    valuesInline:\n      image:\n        tag: v1\n";
const [tagged, newTag, newInlineTag] = [
  "image:\n  tag: v1\n",
  ["-  tag: v1", "+  tag: v2"],
  ["-        tag: v1", "+        tag: v2"],
];
const newImage = ["+images:", "+  - name: shop/web", "+    newTag: v2"];

const rows: readonly (Omit<Row, "app" | "set"> & Partial<Row>)[] = [
  {
    name: "valuesInline, beside another chart with the same tag",
    files: { [overlay]: charts(entry(inline, "cache"), entry(inline)) },
    gives: { [overlay]: newInlineTag },
    undo: [image("shop/web:v1")],
  },
  {
    name: "a values file",
    files: { [overlay]: charts(entry("    valuesFile: values.yaml\n")), [values]: tagged },
    gives: { [values]: newTag },
  },
  {
    name: "an additional file wins over valuesInline",
    files: { [overlay]: charts(entry(`${inline}    additionalValuesFiles: [values.yaml]\n`)), [values]: tagged },
    gives: { [values]: newTag },
  },
  {
    name: "with valuesMerge: merge, the file wins over valuesInline",
    files: {
      [overlay]: charts(entry(`${inline}    valuesMerge: merge\n    valuesFile: values.yaml\n`)),
      [values]: tagged,
    },
    gives: { [values]: newTag },
  },
  {
    name: "new replicas go into the values file",
    files: { [overlay]: charts(entry("    valuesFile: values.yaml\n")), [values]: tagged },
    set: [replicas(4)],
    gives: { [values]: ["+replicaCount: 4"] },
  },
  {
    name: "a shared values file is overridden in valuesInline",
    files: { [overlay]: charts(entry("    valuesFile: ../values.yaml\n")), "values.yaml": tagged },
    gives: { [overlay]: ["+    valuesInline:", "+      image:", "+        tag: v2"] },
  },
  {
    name: "the defaults of a local chart stay as they are",
    files: { [overlay]: "helmCharts:\n  - name: web\n", ...chart("prod/charts/web") },
    gives: { [overlay]: ["+    valuesInline:", "+      image:", "+        tag: v2"] },
  },
  {
    name: "a chart in a base gets an entry in the overlay's images",
    files: {
      [overlay]: "resources:\n  - ../base\n",
      "base/kustomization.yaml": charts(entry("    valuesFile: values.yaml\n")),
      "base/values.yaml": tagged,
    },
    gives: { [overlay]: newImage },
  },
  {
    name: "an entry of images wins over the values",
    files: { [overlay]: `${charts(entry(inline))}images:\n  - name: shop/web\n    newTag: v1\n` },
    gives: { [overlay]: ["-    newTag: v1", "+    newTag: v2"] },
  },
  {
    name: "a chart that is written as a generator",
    files: {
      [overlay]: "generators: [chart.yaml]\n",
      "prod/chart.yaml": `apiVersion: builtin\nkind: HelmChartInflationGenerator\nmetadata: { name: web }\nname: web\nrepo: ${url}\nversion: 1.0.0\nvaluesFile: values.yaml\n`,
      [values]: tagged,
    },
    gives: { [values]: newTag },
  },
  {
    name: "a values file that a pattern names",
    files: { ...chart("chart"), [values]: tagged },
    app: argo("web", { path: "chart", helm: { valueFiles: ["../prod/*.yaml"] } }),
    gives: { [values]: newTag },
  },
];

for (const row of rows)
  test(row.name, () => checkRow({ app: argo("web", "prod"), set: [image("shop/web:v2")], ...row }, ports));
