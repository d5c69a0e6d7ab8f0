// Tests `locate` in apps whose variables come from a Secret, with the real kustomize and helm.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { parse } from "yaml";
import { isRefusal } from "../../../../src/core/refusal.ts";
import { locate } from "../../../../src/features/git/locate/locate.ts";
import { openManifests } from "../../../../src/integrations/yaml/manifests.ts";
import { realRenderer } from "../../../support/real-renderer.ts";
import { checkRow } from "./check-row.ts";
import { appOf, deployment, image, type Layout, type Row, replicas, repoURL, variable, withSearch } from "./layout.ts";
import { chart } from "./layouts/charts.ts";

const ports = { renderer: await realRenderer(), manifests: openManifests({ deadlineMs: 120_000 }) };
after(() => Promise.all([ports.renderer.close(), ports.manifests.close()]));

const head = (apiVersion: string, kind: string, name: string) =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata:\n  name: ${name}\n  namespace: shop\n`;
const source = `${head("source.toolkit.fluxcd.io/v1", "GitRepository", "deploy")}spec: {url: "${repoURL}", ref: {branch: main}}`;
const sourceRef = "sourceRef: {kind: GitRepository, name: deploy}";
const secrets: Readonly<Record<string, string>> = {
  DOMAIN: "acme.example",
  COUNT: "3",
  ON: "false",
  TAG: "v1",
  APP: "web",
};
/** As the cluster has it. */
const applied = (text: string) => parse(text.replaceAll(/\$\{(\w+)[^}]*\}/g, (_, name) => secrets[name] ?? ""));
const flux = (text: string, ...related: string[]) =>
  appOf(applied(text), applied(text).metadata.name, [source, ...related].map(applied));
const root = flux(
  `${head("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "root")}spec:
  path: ./apps
  targetNamespace: shop
  ${sourceRef}
  postBuild: {substitute: {ZONE: a}, substituteFrom: [{kind: Secret, name: cluster-secrets}]}`,
);

const set = [image("shop/web:v2")];
const direct = (text: string) => ({ files: { "apps/web.yaml": text }, app: root, set });
const host = `          env:\n            - name: HOST\n              value: \${ZONE}.\${DOMAIN}\n`;

const release = (values: string, name = "web") =>
  `${head("helm.toolkit.fluxcd.io/v2", "HelmRelease", name)}spec:\n  chart: {spec: {chart: ./chart, ${sourceRef}}}\n${values}`;
const more = `          args: [{{ .Values.host | upper | trunc 8 | b64enc }}, "{{ add1 .Values.count }}"{{ if .Values.isOn }}, on{{ end }}]\n`;
const values = (tag: string, indent: string) =>
  [`host: web.\${DOMAIN}`, `count: \${COUNT:=1}`, `isOn: \${ON}`, "image:", `  tag: ${tag}`]
    .map((line) => `${indent}${line}\n`)
    .join("");
const inline = (tag: string) => `  values:\n${values(tag, "    ")}`;
const viaRoot = (text: string, ...related: string[]) => ({
  files: { ...chart("chart", { more }), "apps/web.yaml": [text, ...related].join("---\n") },
  app: flux(text, ...related),
  parent: root,
  set,
});
const changed = {
  gives: { "apps/web.yaml": ["-      tag: v1", "+      tag: v2"] },
  changes: ["root", "web"],
  renders: 6,
};
const refused = (name: string, rest: string) =>
  RegExp(`^cannot-render: In root, the variable ${name} may come from Secret cluster-secrets, .* part of ${rest}`);

const rows: readonly Row[] = [
  {
    name: "beside the image in a manifest",
    ...direct(deployment("web", "shop/web:v1", `\${COUNT}`, host)),
    gives: { "apps/web.yaml": ["-          image: shop/web:v1", "+          image: shop/web:v2"] },
  },
  { name: "in the image", ...direct(deployment("web", `\${DOMAIN}/web:v1`)), gives: refused("DOMAIN", "the field") },
  {
    name: "with a default that the Secret may override",
    ...direct(deployment("web", "shop/web:v1", `\${COUNT:=2}`)),
    set: [replicas(4)],
    gives: refused("COUNT", "the field"),
  },
  {
    name: "in the changed variable",
    ...direct(deployment("web", "shop/web:v1", 2, host)),
    set: [variable("HOST", "b.acme.example")],
    gives: refused("DOMAIN", "the field"),
  },
  {
    name: "in the workload's name",
    ...direct(deployment(`\${APP}`, "shop/web:v1")),
    gives: refused("APP", "the name"),
  },
  { name: "beside the tag in a HelmRelease", ...viaRoot(release(inline("v1"))), ...changed },
  {
    name: "beside the tag in a ConfigMap of values",
    ...viaRoot(
      release("  valuesFrom: [{kind: ConfigMap, name: settings}]\n"),
      `${head("v1", "ConfigMap", "settings")}data:\n  values.yaml: |\n${values("v1", "    ")}`,
    ),
    ...changed,
  },
  {
    name: "as the replicas in a HelmRelease",
    ...viaRoot(release(`${inline("v1")}    replicaCount: \${COUNT}\n`)),
    set: [replicas(4)],
    gives: refused("COUNT", ""),
  },
  { name: "as the tag in a HelmRelease", ...viaRoot(release(inline(`\${TAG}`))), gives: refused("TAG", "") },
  { name: "in a HelmRelease's name", ...viaRoot(release(inline("v1"), `\${APP}`)), gives: refused("APP", "the name") },
  {
    name: "that the HelmRelease in the cluster does not have yet",
    ...viaRoot(release(`${inline("v1")}    mail: mx.\${DOMAIN}\n`)),
    app: flux(release(inline("v1"))),
    gives: /^cannot-render: .*DOMAIN may come from Secret cluster-secrets.* no value in its place/,
  },
];
for (const row of rows) test(`a variable from a Secret ${row.name}`, () => checkRow(row, ports));

test("Guarantee (git): A chart gets the live value of a variable from a Secret, and never its placeholder", () => {
  const layout: Layout = { name: "", ...viaRoot(release(inline("v1"))) };
  return withSearch(layout, ports, async (search) => {
    const found = await locate(search);
    assert.ok(!isRefusal(found), JSON.stringify(found));
    assert.match(JSON.stringify(found.renders[1]?.all), RegExp(`"args":\\["${btoa("WEB.ACME")}","4"\\]`));
  });
});
