// Checks the entries of a kustomization's `transformers`, `generators` and `validators`, and copies the files that they read.
import { type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { joinInside } from "./files.ts";
import { isKsops, replaceKsops } from "./ksops.ts";
import { copyChartGenerator } from "./kustomize-charts.ts";
import { addText, asYaml, copyFile, copyGenerator, isInline, type Place, type Walk } from "./kustomize-copy.ts";
import { checkPlugin, isAddress } from "./kustomize-fields.ts";
import { unsupported } from "./refused.ts";
import { blockRender, textsAt } from "./work.ts";

const isChartGenerator = ({ kind }: JsonObject): boolean => kind === "HelmChartInflationGenerator";

/** `item` is a file, a folder, an address, or the text itself. `list` is its key in the kustomization. */
export async function copyPlugin(walk: Walk, place: Place, item: Json, list: string): Promise<string> {
  const name = isInline(item) ? `a transformer in ${place.folder}` : `${item} of ${place.folder}`;
  const checked: string[] = [];
  for (const config of await readConfigs(walk, place, String(item), name)) {
    if (list === "generators" && isKsops(config)) {
      checked.push(...(await replaceKsops(walk, place, { config, where: name })).map(asYaml));
      continue;
    }
    blockRender(walk.work, checkPlugin(config, name));
    checked.push(asYaml(await copyInputs(walk, place, config)));
  }
  return addText(walk, place, checked.join("\n---\n"));
}

async function readConfigs(walk: Walk, place: Place, item: string, name: string): Promise<readonly JsonObject[]> {
  const { work } = walk;
  const parse = (text: string) => work.yaml.documents(text, name);
  if (isInline(item)) return parse(item);
  if (isAddress(item))
    return work.isRendering ? parse(String(await work.downloads.file(item, work.job.trees[0].allowedRemotes))) : [];
  const path = joinInside(place.folder, item);
  if ((await place.files.find(path))?.kind !== "folder") {
    const configs = await parse(await place.files.text(path));
    if (configs.some(isChartGenerator)) await place.files.use(path, "values", place.folder);
    else await place.files.use(path, "patch");
    return configs;
  }
  const configs = await parse((await walk.buildPlugins({ ...place, folder: path })).join("---\n"));
  // The inputs are listed without a build, so they would lack the files that these read.
  const reader = configs.find(readsFiles);
  if (reader !== undefined) throw unsupported(`a ${reader.kind} that reads a file, in the folder ${path}`);
  return configs;
}

const readsFiles = (config: JsonObject): boolean =>
  isChartGenerator(config) ||
  ["path", "paths", "files", "envs", "env", "secretFrom"].some((key) => config[key] !== undefined) ||
  listAt(config, "replacements").some((item) => textAt(item, "path") !== "");

/** A plugin's paths are relative to the kustomization that lists it. */
async function copyInputs(walk: Walk, place: Place, config: JsonObject): Promise<JsonObject> {
  const kind = textAt(config, "kind");
  if (isChartGenerator(config)) return copyChartGenerator(walk, place, config);
  if (kind === "ConfigMapGenerator" || kind === "SecretGenerator") return copyGenerator(walk, place, config);
  const withPath = async (item: Json): Promise<JsonObject> => {
    const path = textAt(item, "path");
    return path === "" ? mapAt(item) : { ...mapAt(item), path: await copyFile(walk, place, path, "patch") };
  };
  const copied: Json[] = [];
  if (kind === "ReplacementTransformer") {
    for (const item of listAt(config, "replacements")) copied.push(await withPath(item));
    return { ...config, replacements: copied };
  }
  if (kind !== "PatchStrategicMergeTransformer") return withPath(config);
  for (const patch of textsAt(config, "paths"))
    copied.push(isInline(patch) ? addText(walk, place, patch) : await copyFile(walk, place, patch, "patch"));
  return { ...config, paths: copied };
}
