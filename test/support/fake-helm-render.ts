// Renders a chart for the fake `helm`. A template is one object in JSON, with `{{ .Values.PATH }}` inside texts and
// `{{ toJson .Values.PATH }}` for whole values. The real Helm renders such a chart alike.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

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

/** What `helm upgrade` stores for the chart in this folder, with these values in JSON. */
export function renderFolder(folder: string, given: string) {
  const read = (...path: readonly string[]): string => readFileSync(join(folder, ...path), "utf8");
  const names = readdirSync(join(folder, "templates")).toSorted();
  const templates = Object.fromEntries(names.map((name) => [`templates/${name}`, read("templates", name)]));
  const [values, config] = [JSON.parse(read("values.yaml")), JSON.parse(given)];
  const { manifest, hooks } = renderChart(templates, values, config);
  const files = Object.entries(templates).map(([name, text]) => ({ name, data: btoa(text) }));
  return { manifest, hooks, config, chart: { metadata: JSON.parse(read("Chart.yaml")), values, templates: files } };
}
