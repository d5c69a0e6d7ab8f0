// Writes a repository's files into a temporary folder, and makes the apps that render them.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { stringify } from "yaml";
import { type JsonObject, textAt } from "../../../src/core/json/json.ts";
import type { RenderedApp, RenderInput, RenderJob, Tree } from "../../../src/core/ports/rendering.ts";
import { isRefusal, type Refusal } from "../../../src/core/refusal.ts";
import { refusalProblems } from "../../support/refusal-rules.ts";

interface Teardown {
  after(end: () => void): void;
}

/** A text that begins with "-> " is a link, and an object is written as YAML. */
export type Content = Readonly<Record<string, string | Buffer | JsonObject>>;

export const repoURL = "https://git.example.com/acme/deploy.git";

export function treeOf(t: Teardown, files: Content, url = repoURL): Tree {
  const directory = mkdtempSync(join(tmpdir(), "tree-"));
  t.after(() => rmSync(directory, { recursive: true }));
  for (const [name, content] of Object.entries(files)) {
    const path = join(directory, name);
    mkdirSync(dirname(path), { recursive: true });
    if (typeof content === "string" && content.startsWith("-> ")) symlinkSync(content.slice(3), path);
    else writeFileSync(path, typeof content === "string" || Buffer.isBuffer(content) ? content : stringify(content));
  }
  return { directory, matches: (given, revision) => given === url && revision === "main", allowedRemotes: [] };
}

export const jobOf = (app: RenderedApp, ...trees: RenderJob["trees"]): RenderJob => ({
  app,
  trees,
  cluster: { name: "production", version: "v1.33.2-eks-1", apiVersions: ["example.com/v1"] },
});

export function argo(source: JsonObject | readonly JsonObject[], status: JsonObject = {}): RenderedApp {
  const sources = [source].flat().map((one) => ({ repoURL, targetRevision: "main", ...one }));
  const spec = {
    destination: { namespace: "shop" },
    ...(sources.length > 1 ? { sources } : { source: sources[0] ?? {} }),
  };
  return { object: { kind: "Application", metadata: { name: "web", namespace: "argocd" }, spec, status }, related: [] };
}

export const inFlux = (kind: string, name: string, rest: JsonObject): JsonObject => ({
  kind,
  metadata: { name, namespace: "flux" },
  ...rest,
});

export const gitSource = (spec: JsonObject = {}): JsonObject =>
  inFlux("GitRepository", "source", { spec: { url: repoURL, ref: { branch: "main" }, ...spec } });

export const fluxKustomization = (spec: JsonObject, related = [gitSource()]): RenderedApp => ({
  object: inFlux("Kustomization", "web", { spec: { sourceRef: { kind: "GitRepository", name: "source" }, ...spec } }),
  related,
});

export function helmRelease(chart: JsonObject, spec: JsonObject = {}, related = [gitSource()]): RenderedApp {
  const sourceRef = { kind: textAt(related[0], "kind"), name: "source" };
  return {
    object: inFlux("HelmRelease", "web", { spec: { chart: { spec: { ...chart, sourceRef } }, ...spec } }),
    related,
  };
}

export const configMap = (name: string, data: JsonObject = {}): JsonObject => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name },
  data,
});

export const deployment = (name: string, image = "web:1"): JsonObject => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name },
  spec: { replicas: 1, template: { spec: { containers: [{ name: "app", image }] } } },
});

export function value<T>(result: T | Refusal): T {
  return isRefusal(result) ? assert.fail(result.message) : result;
}

export const namesOf = (result: readonly JsonObject[] | Refusal): readonly string[] =>
  value(result).map((one) => `${textAt(one, "metadata", "namespace")}/${textAt(one, "metadata", "name")}`);

export const rolesOf = (result: readonly RenderInput[] | Refusal): readonly string[] =>
  value(result).map(({ path, role }) => `${role} ${path}`);

export function assertRefused(result: unknown, says: RegExp): Refusal {
  assert.ok(isRefusal(result), `not refused with ${says}`);
  assert.match(result.message, says);
  assert.deepEqual(refusalProblems(result), []);
  return result;
}
