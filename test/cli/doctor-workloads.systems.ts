// Tests `doctor --workloads` on apps that the real kustomize and helm render.
import assert from "node:assert/strict";
import { delimiter } from "node:path";
import { type TestContext, test } from "node:test";
import { parse } from "yaml";
import { imageOf, repositoryUrl } from "../../demo/git/seed.ts";
import { definition } from "../../demo/gitops/seed.ts";
import { renderingPath } from "../support/real-renderer.ts";
import { deployed, listingApp, startDoctorGitEnv } from "./doctor-git-env.ts";

const manifest = (name: string, image: string) => JSON.stringify(deployed(name, { images: { app: image } }), null, 2);
const chart = (name: string, image: string, values: string) => ({
  [`apps/${name}/Chart.yaml`]: `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n`,
  [`apps/${name}/values.yaml`]: values,
  [`apps/${name}/templates/deployment.yaml`]: manifest(name, image),
});
const fromValues = (name: string) => imageOf(name, "{{ .Values.image.tag }}");
const tag = "image:\n  tag: v1.0.0\n";

const files = {
  "base/kustomization.yaml": "resources: [deployment.yaml]\n",
  "base/deployment.yaml": manifest("overlaid", imageOf("overlaid", "v1.0.0")),
  "apps/overlaid/kustomization.yaml": "resources: [../../base]\n",
  ...chart("charted", fromValues("charted"), tag),
  ...chart("fixed", imageOf("fixed", "v1.0.0"), ""),
  ...chart("shared", fromValues("shared"), tag),
  "apps/shared/templates/settings.yaml": `apiVersion: v1
kind: ConfigMap
metadata: { name: shared, namespace: marketing }
data: { version: "{{ .Values.image.tag }}" }
`,
};

async function useRealPrograms(t: TestContext): Promise<void> {
  const { PATH } = process.env;
  process.env.PATH = `${await renderingPath()}${delimiter}${PATH}`;
  t.after(() => Object.assign(process.env, { PATH }));
}

test("doctor names the file of an overlay and of a chart, and its way out of a refusal works", async (t) => {
  await useRealPrograms(t);
  const { doctor, put, configure } = await startDoctorGitEnv(t, files);
  for (const name of ["overlaid", "charted", "fixed", "shared"])
    put(
      "hub",
      deployed(name),
      listingApp(name, { source: { repoURL: repositoryUrl, path: `apps/${name}`, targetRevision: "HEAD" } }),
    );

  const { out, code } = await doctor("--workloads");
  assert.match(out, /^ok .*\/overlaid, container app: The bot would edit apps\/overlaid\/kustomization.yaml /m);
  assert.match(out, /^ok .*\/charted, container app: The bot would edit apps\/charted\/values.yaml /m);
  assert.match(out, /^FAIL .*\/fixed, container app: No commit. /m);
  assert.match(out, /^FAIL .*\/shared, container app: No commit. .*ConfigMap shared/m);
  assert.equal(code, 1);

  const entry = /`(?:- )?(\{[^`]*marketing\/shared[^`]*)`/.exec(out)?.[1];
  assert.ok(entry, "the refusal has an entry to paste");
  configure({}, { places: [parse(entry)] });
  const placed = await doctor("--workloads", "marketing/shared");
  assert.match(
    placed.out,
    /would edit apps\/shared\/values.yaml .* It also changes hub:marketing\/configmap\/shared\./,
  );
  assert.equal(placed.code, 0);
});

const inMarketing = (name: string) => ({ name, namespace: "marketing" });
const sourceRef = { kind: "GitRepository", name: "deploy" };

/** A Flux app and its Deployment, as the controller of `group` leaves them. */
function fluxApp(name: string, group: "kustomize" | "helm", spec: object) {
  const api = `${group}.toolkit.fluxcd.io`;
  const [version, kind] = group === "helm" ? ["v2", "HelmRelease"] : ["v1", "Kustomization"];
  const status = { inventory: { entries: [{ id: `marketing_${name}_apps_Deployment`, v: "v1" }] } };
  const labels = { [`${api}/name`]: name, [`${api}/namespace`]: "marketing" };
  return [
    { apiVersion: `${api}/${version}`, kind, metadata: inMarketing(name), spec, status },
    { ...deployed(name), metadata: { ...inMarketing(name), labels } },
  ];
}

test("doctor checks the workloads of Flux's Kustomizations and HelmReleases", async (t) => {
  await useRealPrograms(t);
  const { doctor, put } = await startDoctorGitEnv(t, files);
  const release = (name: string) =>
    fluxApp(name, "helm", { chart: { spec: { chart: `apps/${name}`, sourceRef, reconcileStrategy: "Revision" } } });
  put(
    "hub",
    definition("helm.toolkit.fluxcd.io", "v2", "HelmRelease"),
    {
      apiVersion: "source.toolkit.fluxcd.io/v1",
      kind: "GitRepository",
      metadata: inMarketing("deploy"),
      spec: { url: repositoryUrl, ref: { branch: "main" } },
    },
    ...fluxApp("overlaid", "kustomize", { path: "./apps/overlaid", sourceRef }),
    ...fluxApp("paused", "kustomize", { path: "./apps/paused", sourceRef, suspend: true }),
    ...fluxApp("remote", "kustomize", {
      path: "./apps/remote",
      sourceRef,
      kubeConfig: { secretRef: { name: "far" } },
    }).slice(0, 1),
    ...release("charted"),
    ...release("fixed"),
  );

  const { out, code } = await doctor("--workloads");
  assert.match(out, /^ok .*\/overlaid, container app: The bot would edit apps\/overlaid\/kustomization.yaml /m);
  assert.match(out, /^ok .*\/charted, container app: The bot would edit apps\/charted\/values.yaml /m);
  assert.match(out, /^FAIL .*\/fixed, container app: No commit. /m);
  assert.match(out, /^FAIL .*\/paused: .*Kustomization paused is suspended/m);
  assert.match(out, /^FAIL .*\/remote: .*to another cluster by a kubeconfig/m);
  assert.equal(code, 1);
});
