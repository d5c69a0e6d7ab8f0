// Changes an app whose kustomization has `helmCharts`. The fake Argo CD deploys what the real kustomize builds.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { delimiter } from "node:path";
import { test } from "node:test";
import { applicationOf, imageOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { at } from "../../src/core/json/json.ts";
import { openRealHelm } from "../cluster/company/helm.ts";
import { treeOf } from "../integrations/rendering/jobs.ts";
import { serveFiles } from "../support/chart-repository.ts";
import { approve, requestChange, waitForCardText } from "../support/chat.ts";
import { startGitTestEnv } from "../support/git.ts";
import { renderingPath } from "../support/real-renderer.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, finn } from "../support/test-env.ts";

process.env.PATH = `${await renderingPath()}${delimiter}${process.env.PATH}`;

const chart = {
  "Chart.yaml": "apiVersion: v2\nname: flyers\nversion: 1.0.0\n",
  "values.yaml": "replicaCount: 2\n",
  "templates/all.yaml": manifestOf("flyers", "{{ .Values.image.tag }}").replace(
    "replicas: 2",
    "replicas: {{ .Values.replicaCount }}",
  ),
};
const valuesPath = "apps/flyers/values.yaml";

test("set image, scale and rollback change the values of a chart that Kustomize renders", async (t) => {
  const [helm, server] = await Promise.all([openRealHelm(t), serveFiles(t)]);
  server.files.set(
    "/index.yaml",
    "apiVersion: v1\nentries:\n  flyers:\n    - { version: 1.0.0, urls: [flyers.tgz] }\n",
  );
  server.files.set("/flyers.tgz", readFileSync(await helm.pack(chart)));
  const pulled = Object.entries(chart).map(([path, text]) => [`apps/flyers/charts/flyers-1.0.0/flyers/${path}`, text]);
  const built = new Map<string | undefined, string>();
  const build = (files: ReadonlyMap<string, string>) => {
    const values = files.get(valuesPath);
    if (!built.has(values)) {
      const { directory } = treeOf(t, Object.fromEntries([...files, ...pulled]));
      built.set(
        values,
        execFileSync("kustomize", ["build", "--enable-helm", "apps/flyers"], { cwd: directory, encoding: "utf8" }),
      );
    }
    const others = [...files].filter(([path]) => !path.startsWith("apps/flyers/"));
    return new Map([...others, [manifestPath("flyers"), built.get(values) ?? ""]]);
  };
  const repositories = [{ url: server.url, caFile: server.caFile, allowPrivateNetwork: true }];
  const testEnv = await startGitTestEnv(t, {
    delivery: "commit",
    build,
    apps: [applicationOf("flyers", "automated")],
    files: {
      "apps/flyers/kustomization.yaml": `helmCharts:\n  - { name: flyers, repo: "${server.url}", version: 1.0.0, valuesFile: values.yaml }\n`,
      [valuesPath]: "image:\n  tag: v1\n",
    },
    config: (text) => `${text}helm-repositories: ${JSON.stringify(repositories)}\n`,
  });
  await testEnv.startBot({ pace: noRateLimit });
  const change = async (command: string) => {
    const card = await requestChange(testEnv, ana, command);
    for (const approver of [ben, finn]) await approve(testEnv, approver, card);
    assert.match(await waitForCardText(testEnv, card, /is done and verified|failed/), /is done and verified/);
    const written = String(testEnv.repository.get("main").files.get(valuesPath)?.content);
    return [written, testEnv.image("flyers"), at(testEnv.deployment("flyers"), "spec", "replicas")];
  };
  const [v1, v2] = [imageOf("flyers", "v1"), imageOf("flyers", "v2")];
  assert.deepEqual(await change(`set image flyers app=${v2}`), ["image:\n  tag: v2\n", v2, 2]);
  assert.deepEqual(await change("scale flyers 3"), ["image:\n  tag: v2\nreplicaCount: 3\n", v2, 3]);
  assert.deepEqual(await change("rollback flyers"), ["image:\n  tag: v1\nreplicaCount: 3\n", v1, 3]);
});
