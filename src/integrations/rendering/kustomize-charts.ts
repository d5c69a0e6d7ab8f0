// Puts the charts of a kustomization's `helmCharts` into the copy, and writes each entry anew as one of a local chart.
// kustomize then runs Helm itself, so values are merged as in Argo CD, but it has no repository to pull from.
// Source: internal/builtins/HelmChartInflationGenerator.go and types/helmchartargs.go of sigs.k8s.io/kustomize/api 0.21.
import { posix } from "node:path";
import { type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { listFiles } from "../kubernetes/helm/archive.ts";
import { isSafeSchema } from "../kubernetes/helm/chart.ts";
import { type ChartFolder, copyFolder, exactVersion } from "./chart.ts";
import { unpack } from "./downloads.ts";
import { joinInside } from "./files.ts";
import { addText, copyFile, type Place, relativePath, type Walk } from "./kustomize-copy.ts";
import { isAddress } from "./kustomize-fields.ts";
import { addCopy, type Copies } from "./program.ts";
import { cannotRender } from "./refused.ts";
import { blockRender, textsAt } from "./work.ts";

const chartsInCopy = "helm-charts";
/** kustomize puts these on Helm's command line. */
const argumentFields = ["releaseName", "namespace", "nameTemplate", "kubeVersion", "apiVersions"];
/** The rest is left out: `repo`, `version`, `devel` and `configHome` are for pulling, and `debug` prints Secrets. */
const keptFields = [...argumentFields, "valuesInline", "valuesMerge", "includeCRDs", "skipHooks", "skipTests"];

/** Returns the fields that replace the kustomization's own. */
export async function copyHelmCharts(walk: Walk, place: Place, kustomization: JsonObject): Promise<JsonObject> {
  if (kustomization.helmCharts === undefined && kustomization.helmGlobals === undefined) return {};
  const helmCharts: Json[] = [];
  for (const entry of listAt(kustomization, "helmCharts"))
    helmCharts.push(await copyEntry(walk, place, mapAt(entry), textAt(kustomization, "helmGlobals", "chartHome")));
  return { helmCharts, helmGlobals: { chartHome: relativePath(place, chartsInCopy) } };
}

/** The same for an entry that is written as a generator. */
export async function copyChartGenerator(walk: Walk, place: Place, config: JsonObject): Promise<JsonObject> {
  const { apiVersion = null, kind = null, metadata = null } = config;
  const entry = await copyEntry(walk, place, config, textAt(config, "chartHome"));
  return { apiVersion, kind, metadata, ...entry, chartHome: relativePath(place, chartsInCopy) };
}

/** Call it after the walk. Helm stays off unless a checked entry needs it. */
export function helmFlags({ helm, charts, namespaces }: Walk): readonly string[] {
  if (helm === null || charts.length === 0) return [];
  requirePlain("namespace", namespaces);
  requirePlain("apiVersions", helm.apiVersions);
  return [
    "--enable-helm",
    ...(helm.kubeVersion === "" ? [] : [`--helm-kube-version=${helm.kubeVersion}`]),
    ...helm.apiVersions.map((version) => `--helm-api-versions=${version}`),
  ];
}

/** Helm would take `-…` as a flag, and run `{{ … }}` in `nameTemplate` with functions that ask a name server. */
function requirePlain(field: string, value: Json | undefined): void {
  const odd = [value ?? ""].flat().find((item) => !/^(?:\w[\w./+-]*)?$/.test(String(item)));
  if (odd !== undefined)
    throw cannotRender(
      `“${odd}” is not a valid ${field} for a chart`,
      "Write only letters, digits and - . / + there, then send the command again.",
    );
}

async function copyEntry(walk: Walk, place: Place, entry: JsonObject, chartHome: string): Promise<JsonObject> {
  const { work } = walk;
  if (walk.helm === null)
    blockRender(
      work,
      cannotRender(`${place.folder} has “helmCharts”, which Flux does not render`, "Use a HelmRelease."),
    );
  if (work.isRendering) for (const field of argumentFields) requirePlain(field, entry[field]);
  const [name, version, url] = [textAt(entry, "name"), textAt(entry, "version"), textAt(entry, "repo")];
  const home = joinInside(place.folder, chartHome || "charts");
  const folder = joinInside(url !== "" && version !== "" ? joinInside(home, `${name}-${version}`) : home, name);
  const isLocal = (await place.files.find(folder))?.kind === "folder";
  const chart = isLocal ? { files: place.files, folder } : await download(walk, entry, folder);
  const copyValues = async (reference: string): Promise<string> => {
    const inChart = isAddress(reference)
      ? ".."
      : posix.relative(`/${folder}`, `/${joinInside(place.folder, reference)}`);
    if (isLocal || chart === null || inChart.startsWith("..")) return copyValuesFile(walk, place, reference);
    return addText(walk, place, await chart.files.read(inChart));
  };
  const additional: string[] = [];
  for (const file of textsAt(entry, "additionalValuesFiles").toReversed()) additional.unshift(await copyValues(file));
  const valuesFile = textAt(entry, "valuesFile") && (await copyValues(textAt(entry, "valuesFile")));
  if (isLocal) await place.files.use(posix.join(folder, "values.yaml"), "defaults", place.folder);
  const kept = Object.fromEntries(Object.entries(entry).filter(([key]) => keptFields.includes(key)));
  return {
    ...kept,
    name: chart === null ? "" : await addChart(walk, chart),
    valuesFile,
    additionalValuesFiles: additional,
  };
}

/** Helm reads the argument of `--values` as a line of CSV, so what follows a comma would be a path on the bot's disk. */
async function copyValuesFile(walk: Walk, place: Place, reference: string): Promise<string> {
  const copied = await copyFile(walk, place, reference, "values");
  const path = posix.join(place.root, place.folder, copied);
  const data = /[,"\r\n]/.test(path) ? walk.copies.get(path) : undefined;
  return data === undefined ? copied : addText(walk, place, data);
}

/** Returns null while the inputs are being listed. `folder` is where kustomize would have found the chart. */
async function download({ work }: Walk, entry: JsonObject, folder: string): Promise<ChartFolder | null> {
  if (!work.isRendering) return null;
  const [name, url] = [textAt(entry, "name"), textAt(entry, "repo")];
  if (url === "") throw cannotRender(`chart ${name} has no “repo”, and there is no folder ${folder}`);
  const version = exactVersion(name, textAt(entry, "version") || "*", "");
  const archive = await work.downloads.chart({ url, name, version }, work.job.cluster.name);
  return { files: await unpack(archive, `chart ${name}`), folder: "." };
}

/** Returns the chart's name in the copy. kustomize adds no dependencies, so neither does this. */
async function addChart({ work, copies, charts }: Walk, chart: ChartFolder): Promise<string> {
  const name = `chart-${charts.length}`;
  charts.push(name);
  const files: Copies = new Map();
  await copyFolder(work, chart, { copies: files, to: `${chartsInCopy}/${name}` });
  for (const [path, data] of files) {
    await work.step();
    for (const file of await withoutUnsafeSchemas(path, Buffer.from(data))) addCopy(copies, file.name, file.data);
  }
  return name;
}

/** Helm would load what a schema refers to, and kustomize can't tell it not to. A schema changes no object. */
async function withoutUnsafeSchemas(name: string, data: Buffer): Promise<readonly { name: string; data: Buffer }[]> {
  const isUnsafe = (file: { name: string; data: Buffer }) =>
    file.name.endsWith("/values.schema.json") && !isSafeSchema(file.data.toString());
  if (!archivePath.test(name)) return isUnsafe({ name, data }) ? [] : [{ name, data }];
  const files = await listFiles(data);
  if (files === null) throw cannotRender(`${posix.basename(name)} is no archive of plain files, or is too large`);
  if (!files.some(isUnsafe)) return [{ name, data }];
  // Each archive becomes a folder, without the top folder of its files.
  const unpacked = (path: string) =>
    posix.normalize(`${name}/${path}`.replaceAll(/(\/charts\/[^/]+)\.tgz\/[^/]+/g, "$1"));
  return files
    .filter((file) => !archivePath.test(file.name))
    .map((file) => ({ ...file, name: unpacked(file.name) }))
    .filter((file) => !isUnsafe(file) && !archivePath.test(file.name));
}

const archivePath = /\/charts\/[^/]+\.tgz$/;
