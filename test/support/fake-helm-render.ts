// Renders a chart for the fake `helm`. A template is one object in JSON, with `{{ .Values.PATH }}` or `{{ .Release.Name }}`
// inside texts and `{{ toJson .Values.PATH }}` for whole values. The real Helm renders such a chart alike.
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { listFiles } from "../../src/integrations/kubernetes/helm/archive.ts";

type Values = { readonly [key: string]: unknown };

const isMap = (value: unknown): value is Values => typeof value === "object" && value !== null && !Array.isArray(value);

function merged(defaults: Values, values: Values): Values {
  const entries = Object.entries({ ...defaults, ...values }).map(([key, value]) => {
    const below = defaults[key];
    return [key, isMap(below) && isMap(value) ? merged(below, value) : value];
  });
  return Object.fromEntries(entries.filter(([, value]) => value !== null));
}

export function renderChart(templates: Readonly<Record<string, string>>, defaults: Values, values: Values) {
  const all = merged(defaults, values);
  const valueAt = (path: string) => path.split(".").reduce<unknown>((one, key) => (isMap(one) ? one[key] : null), all);
  const rendered = Object.entries(templates).map(([path, template]) => {
    const manifest = template.replaceAll(/\{\{ (toJson )?\.Values\.([\w.]+) \}\}/g, (_, asJson, key) =>
      asJson ? JSON.stringify(valueAt(key) ?? null) : String(valueAt(key) ?? ""),
    );
    const object = JSON.parse(manifest);
    const events: string[] | undefined = object.metadata.annotations?.["helm.sh/hook"]?.split(",");
    return { path, manifest, events, object };
  });
  const plain = rendered.filter(({ events }) => events === undefined);
  return {
    objects: plain.map(({ object }) => object),
    manifest: plain.map(({ path, manifest }) => `---\n# Source: ${path}\n${manifest}\n`).join(""),
    hooks: rendered.flatMap(({ object: _, ...hook }) => (hook.events === undefined ? [] : [hook])),
  };
}

/** By their paths in the chart, which is a folder or an archive. */
export async function readChart(path: string): Promise<ReadonlyMap<string, string>> {
  if (path.endsWith(".tgz")) {
    const files = (await listFiles(readFileSync(path))) ?? [];
    return new Map(files.map(({ name, data }) => [name.replace(/^[^/]*\//, ""), data.toString()]));
  }
  const files = readdirSync(path, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = files.map(({ parentPath, name }) => join(parentPath, name));
  return new Map(paths.map((file) => [relative(path, file), readFileSync(file, "utf8")]));
}

/** What Helm stores for the chart at this path, with these values in JSON. */
export async function renderRelease(name: string, path: string, given: string) {
  const all = await readChart(path);
  const read = (file: string): string => all.get(file) ?? "";
  const inFolder = (folder: string) => [...all.keys()].filter((file) => file.startsWith(folder)).toSorted();
  const stored = (folder: string) => inFolder(folder).map((file) => ({ name: file, data: btoa(read(file)) }));
  const templates = Object.fromEntries(
    inFolder("templates/").map((file) => [file, read(file).replaceAll("{{ .Release.Name }}", name)]),
  );
  const [values, config] = [JSON.parse(read("values.yaml")), JSON.parse(given)];
  const { manifest, hooks } = renderChart(templates, values, config);
  const metadata = JSON.parse(read("Chart.yaml"));
  return {
    name,
    manifest,
    hooks,
    config,
    chart: { metadata, values, templates: stored("templates/"), files: stored("crds/") },
  };
}
