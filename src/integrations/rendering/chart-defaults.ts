// Reads the default values of a chart and its subcharts, downloaded or not, and the keys that their templates read.
import { type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import type { ChartDefaults } from "../../core/ports/rendering.ts";
import { valuesReadBy } from "../../kubernetes/locate/passed-through.ts";
import { mergedValues } from "../../kubernetes/merge-patch.ts";
import { listFiles } from "../kubernetes/helm/archive.ts";
import type { Copies, RunProgram } from "./program.ts";
import type { Yaml } from "./yaml.ts";

type ChartFiles = ReadonlyMap<string, string | Buffer>;

/** `walk` renders the app with the given runner. This one runs nothing, and keeps the charts that Helm would get. */
export async function readChartDefaults(
  yaml: Yaml,
  walk: (run: RunProgram) => Promise<unknown>,
): Promise<readonly ChartDefaults[]> {
  const charts: Copies[] = [];
  await walk(async (program, _args, copies) => {
    if (program === "helm") charts.push(copies);
    return "";
  });
  const all: ChartDefaults[] = [];
  for (const copies of charts) all.push(await readChart(yaml, await unpackDependencies(copies), "chart"));
  return all;
}

async function unpackDependencies(copies: Copies): Promise<ChartFiles> {
  const files = new Map(copies);
  for (const [path, content] of copies) {
    const packed = /\/charts\/[^/]+\.tgz$/.test(path) ? await listFiles(Buffer.from(content)) : null;
    for (const { name, data } of packed ?? []) files.set(`${path}/${name}`, data);
  }
  return files;
}

const subchartPattern = /^\/charts\/[^/]+(?:\.tgz\/[^/]+)?(?=\/Chart\.yaml$)/;

async function readChart(yaml: Yaml, files: ChartFiles, folder: string): Promise<ChartDefaults> {
  const read = (path: string) => yaml.map(String(files.get(path) ?? ""), path.replace(/.*\//, "a chart's "));
  const paths = [...files.keys()].filter((path) => path.startsWith(`${folder}/`));
  const templates = paths.filter((path) => path.startsWith(`${folder}/templates/`));
  const lists = [await read(`${folder}/Chart.yaml`), await read(`${folder}/requirements.yaml`)];
  const dependencies = lists.flatMap((list) => listAt(list, "dependencies"));
  let values: JsonObject = await read(`${folder}/values.yaml`);
  let valuesRead = valuesReadBy(templates.map((path) => String(files.get(path))));
  for (const subfolder of paths.flatMap((path) => subchartPattern.exec(path.slice(folder.length)) ?? [])) {
    const { name, type } = await read(`${folder}${subfolder}/Chart.yaml`);
    const subchart = await readChart(yaml, files, `${folder}${subfolder}`);
    const aliases = dependencies
      .filter((dependency) => textAt(dependency, "name") === name)
      .map((dependency) => textAt(dependency, "alias") || String(name));
    // A library's templates run with the values of the chart that includes them.
    const prefixes = type === "library" ? [[]] : (aliases.length > 0 ? aliases : [String(name)]).map((key) => [key]);
    for (const [key] of prefixes) {
      values = mapAt(mergedValues(key === undefined ? subchart.values : { [key]: subchart.values }, values));
      valuesRead = [...valuesRead, ...subchart.valuesRead.map((keys) => (key === undefined ? keys : [key, ...keys]))];
    }
  }
  return { values, valuesRead };
}
