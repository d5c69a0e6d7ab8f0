// Tests `doctor --workloads` on apps that the real kustomize and helm render.
import assert from "node:assert/strict";
import { delimiter } from "node:path";
import { test } from "node:test";
import { parse } from "yaml";
import { imageOf, repositoryUrl } from "../../demo/git/seed.ts";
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

test("doctor names the file of an overlay and of a chart, and its way out of a refusal works", async (t) => {
  const { PATH } = process.env;
  process.env.PATH = `${await renderingPath()}${delimiter}${PATH}`;
  t.after(() => Object.assign(process.env, { PATH }));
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
