// Renders the Helm chart with the real Helm and parses its documents.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseAllDocuments, stringify } from "yaml";
import { programsFor } from "../cluster/build.ts";

export interface Rendered {
  readonly code: number;
  readonly stderr: string;
  readonly text: string;
}

export interface KubeDocument {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly [more: string]: unknown;
}

export interface Chart {
  /** Runs Helm itself on a cluster. */
  helm(kubeconfig: string, args: readonly string[], values: object): Promise<Rendered>;
  uninstall(kubeconfig: string, name: string, namespace: string): Promise<Rendered>;
  /** The objects of an installed release. */
  manifest(kubeconfig: string, name: string, namespace: string): Promise<string>;
  /** Twice is once; what is said on standard error is kept. */
  lint(values: object): Promise<Rendered>;
  /** What `helm install` would print, without a cluster. */
  notes(values: object): Promise<string>;
  /** The objects; fails if Helm refuses the values. */
  objects(values: object, directory?: string): Promise<readonly KubeDocument[]>;
  template(values: object, files?: Readonly<Record<string, string>>, namespace?: string): Promise<Rendered>;
}

export const release = { name: "cs", namespace: "countersign-chart" };
export const chartDirectory = "deploy/helm/countersign";

export async function openChart(): Promise<Chart> {
  const say = (line: string): void => void process.stderr.write(`test bed: ${line}\n`);
  const helm = (await programsFor({ environment: process.env, say }, ["helm"])).get("helm") ?? "";
  return {
    helm: (kubeconfig, args, values) => run(helm, [...args, "--kubeconfig", kubeconfig], values, {}),
    uninstall: (kubeconfig, name, namespace) =>
      run(helm, ["uninstall", name, "--namespace", namespace, "--kubeconfig", kubeconfig], null, {}),
    manifest: async (kubeconfig, name, namespace) =>
      (await run(helm, ["get", "manifest", name, "--namespace", namespace, "--kubeconfig", kubeconfig], null, {})).text,
    lint: (values) => run(helm, ["lint", "--strict", chartDirectory], values, {}),
    async notes(values) {
      const args = ["install", release.name, chartDirectory, "--namespace", release.namespace, "--dry-run=client"];
      const { code, stderr, text } = await run(helm, args, values, {});
      assert.equal(code, 0, stderr);
      return text.slice(text.indexOf("\nNOTES:\n"));
    },
    async objects(values, directory = chartDirectory) {
      const args = ["template", release.name, directory, "--namespace", release.namespace];
      const { code, stderr, text } = await run(helm, args, values, {});
      assert.equal(code, 0, stderr);
      return documentsOf(text);
    },
    template: (values, files = {}, namespace = release.namespace) =>
      run(helm, ["template", release.name, chartDirectory, "--namespace", namespace], values, files),
  };
}

/** `files` are handed in by --set-file, by the path of the value; without values for what takes none. */
function run(
  helm: string,
  args: readonly string[],
  values: object | null,
  files: Readonly<Record<string, string>>,
): Promise<Rendered> {
  const directory = mkdtempSync(join(tmpdir(), "countersign-chart-"));
  const file = join(directory, "values.yaml");
  writeFileSync(file, stringify(values));
  const given = Object.entries(files).flatMap(([path, text]) => {
    const from = join(directory, path);
    writeFileSync(from, text);
    return ["--set-file", `${path}=${from}`];
  });
  return new Promise((resolve) => {
    const env = { PATH: process.env.PATH, HOME: directory };
    const chosen = values === null ? [] : ["--values", file];
    execFile(helm, [...args, ...chosen, ...given], { env, maxBuffer: 1e7 }, (error, stdout, stderr) => {
      rmSync(directory, { recursive: true, force: true });
      const code = error === null ? 0 : 1;
      resolve({ code, stderr, text: stdout });
    });
  });
}

export function documentsOf(text: string): readonly KubeDocument[] {
  return parseAllDocuments(text).flatMap((one) => {
    const value: unknown = one.toJS();
    return value === null ? [] : [value as KubeDocument];
  });
}

export function named(documents: readonly KubeDocument[], kind: string, name: string = release.name): KubeDocument {
  const found = documents.find((one) => one.kind === kind && one.metadata.name === name);
  assert.ok(found, `${kind} ${name}`);
  return found;
}

/** The entries of `secrets` for a Secret made with `kubectl create secret generic countersign --from-env-file`. */
export const secretsFor = (...variables: readonly string[]): readonly object[] =>
  variables.map((env) => ({ env, secret: "countersign", key: env }));
