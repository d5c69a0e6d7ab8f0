// Identifies the files in a chart's folder that Helm loads but no template can use, such as other apps' values.
import { join, relative } from "node:path/posix";
import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import type { RenderedApp, RenderInput } from "../../../core/ports/rendering.ts";
import { isWithin, listFiles } from "./readers.ts";
import { readInTree } from "./sources.ts";

export const chartFilePattern =
  /^(templates\/|charts\/|crds\/|Chart\.|requirements\.|values\.(yaml|schema\.json)$|\.helmignore$)/;

type UnusedTest = (app: RenderedApp, inputs: readonly RenderInput[], file: string) => Promise<boolean>;

/** A template reaches other files only through `.Files`. Values can hold templates too, and an archive can hold anything. */
export function makeUnusedFileTest(directory: string): UnusedTest {
  const cache = new Map<string, Promise<boolean>>();
  const cached = (path: string, check: (path: string) => Promise<boolean>): Promise<boolean> => {
    const answer = cache.get(path) ?? check(path);
    cache.set(path, answer);
    return answer;
  };
  const isPlainFile = async (path: string) =>
    !path.endsWith(".tgz") && (await readInTree(directory, path))?.includes(".Files") === false;
  const isPlainChart = async (folder: string) => {
    const files = (await listFiles(directory, folder)).filter((path) => chartFilePattern.test(relative(folder, path)));
    return files.includes(join(folder, "Chart.yaml")) && (await mapConcurrently(files, 8, isPlainFile)).every(Boolean);
  };
  return async (app, inputs, file) => {
    const isUsed = ({ path, role }: RenderInput) =>
      role === "folder" ? isWithin(file, path) && chartFilePattern.test(relative(path, file)) : path === file;
    const texts = JSON.stringify([app.object.spec, app.related.map(({ data }) => data)]);
    if (inputs.some(isUsed) || texts.includes(".Files")) return false;
    const arePlain = await Promise.all(
      inputs.map(({ path, role }) => cached(path, role === "folder" ? isPlainChart : isPlainFile)),
    );
    return arePlain.every(Boolean);
  };
}
