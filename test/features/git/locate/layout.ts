// Describes a repository's layout with the change that is asked for, and runs `locate` on it.
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { Json, JsonObject } from "../../../../src/core/json/json.ts";
import type { ConfiguredPlace } from "../../../../src/core/ports/git.ts";
import type { Renderer } from "../../../../src/core/ports/rendering.ts";
import type { AppInCluster, Search } from "../../../../src/features/git/locate/wanted.ts";
import type { WantedField } from "../../../../src/kubernetes/locate/fields.ts";

export interface Layout {
  readonly name: string;
  readonly files: Readonly<Record<string, string | Buffer | { readonly linkTo: string }>>;
  readonly app: AppInCluster;
  readonly parent?: AppInCluster;
  readonly others?: readonly AppInCluster[];
  /** A Deployment in `shop`. `web` by default. */
  readonly workload?: string;
  readonly kind?: "ConfigMap";
  readonly set: readonly WantedField[];
  readonly tidiesPatches?: true;
  readonly approvedFiles?: readonly string[];
  readonly place?: Pick<ConfiguredPlace, "file" | "path">;
}

export interface Row extends Layout {
  /** The changed lines by file, or the refusal's code and message. */
  readonly gives: Readonly<Record<string, readonly string[]>> | RegExp;
  /** The apps whose render changes. Only the workload's by default. */
  readonly changes?: readonly string[];
  /** How often an app is rendered. Twice by default; not checked for a refusal. */
  readonly renders?: number;
  /** Made after `set`, these give the first bytes again. */
  readonly undo?: readonly WantedField[];
}

export const repoURL = "https://git.example.com/shop/deploy.git";
const cluster = { name: "prod", version: "v1.33.0", apiVersions: [] };

export const appOf = (object: JsonObject, title: string, related: readonly JsonObject[] = []): AppInCluster => ({
  object,
  related,
  cluster,
  title,
});

/** With one source at a path, or with the given sources. */
export function argo(name: string, source: string | JsonObject | readonly JsonObject[]): AppInCluster {
  const full = (one: JsonObject) => ({ repoURL, targetRevision: "main", ...one });
  const sources = Array.isArray(source)
    ? { sources: source.map(full) }
    : { source: full(typeof source === "string" ? { path: source } : (source as JsonObject)) };
  const spec = { project: "default", destination: { namespace: "shop" }, ...sources };
  return appOf(
    { apiVersion: "argoproj.io/v1alpha1", kind: "Application", metadata: { name, namespace: "argocd" }, spec },
    name,
  );
}

const container = (name: string) => ["spec", "template", "spec", "containers", { name }];
export const image = (value: string, name = "app"): WantedField => ({
  path: [...container(name), "image"],
  value,
});
export const replicas = (value: number): WantedField => ({ path: ["spec", "replicas"], value });
export const variable = (name: string, value: string): WantedField => ({
  path: [...container("app"), "env", { name }, "value"],
  value,
});

export const noVariable = (name: string): WantedField => ({
  path: [...container("app"), "env", { name }],
  value: undefined,
});
export const inContainer = (dotted: string, value: Json | undefined, name = "app"): WantedField => ({
  path: [...container(name), ...dotted.split(".")],
  value,
});
export const key = (name: string, value: string | undefined): WantedField => ({ path: ["data", name], value });

export const configMap = (data: string): string => `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n${data}`;

/** `more` continues the container. A null count leaves `replicas` out. */
export const deployment = (
  name: string,
  written: string,
  count: number | string | null = 2,
  more = "",
): string => `apiVersion: apps/v1
kind: Deployment
metadata:
  name: ${name}
spec:
${count === null ? "" : `  replicas: ${count}\n`}  selector:
    matchLabels:
      app: ${name}
  template:
    metadata:
      labels:
        app: ${name}
    spec:
      containers:
        - name: app
          image: ${written}
${more}`;

export const service = "apiVersion: v1\nkind: Service\nmetadata:\n  name: web\nspec:\n  ports:\n    - port: 80\n";

/** `rendered` grows by the name of each app that is rendered. */
export async function withSearch<T>(
  layout: Layout,
  { renderer, manifests }: Pick<Search, "renderer" | "manifests">,
  use: (search: Search, rendered: readonly string[]) => Promise<T>,
): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), "layout-"));
  for (const [path, content] of Object.entries(layout.files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    if (typeof content === "object" && "linkTo" in content) symlinkSync(content.linkTo, join(directory, path));
    else writeFileSync(join(directory, path), content);
  }
  const rendered: string[] = [];
  const counting: Renderer = {
    inputs: (job) => renderer.inputs(job),
    chartDefaults: (job) => renderer.chartDefaults(job),
    render(job) {
      rendered.push(String((job.app.object.metadata as JsonObject).name));
      return renderer.render(job);
    },
  };
  const name = layout.workload ?? "web";
  const value = layout.set[0]?.path.at(-1) === "image" ? "image" : "replicas";
  const search: Search = {
    renderer: counting,
    manifests,
    trees: [{ directory, matches: (url) => url === repoURL, allowedRemotes: [] }],
    app: layout.app,
    parent: layout.parent ?? null,
    others: layout.others ?? [],
    workload: { group: layout.kind ? "" : "apps", kind: layout.kind ?? "Deployment", namespace: "shop", name },
    fields: layout.set,
    tidiesPatches: layout.tidiesPatches ?? false,
    approvedFiles: layout.approvedFiles ?? [],
    places:
      layout.place === undefined ? [] : [{ workload: `prod:shop/${name}`, value, container: null, ...layout.place }],
  };
  try {
    return await use(search, rendered);
  } finally {
    rmSync(directory, { recursive: true });
  }
}
