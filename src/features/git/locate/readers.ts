// Says which files an app reads, and which it may read where the renderer can't list them.
import { readdir } from "node:fs/promises";
import { dirname, join, normalize, relative } from "node:path/posix";
import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { at, type Json, listAt, textAt } from "../../../core/json/json.ts";
import type { RenderedApp, RenderInput } from "../../../core/ports/rendering.ts";
import { listGeneratedFolders } from "../../../kubernetes/gitops/artifact-generator.ts";
import { readInTree, realPathIn } from "./sources.ts";

export const isWithin = (path: string, folder: string): boolean =>
  folder === "." || path === folder || path.startsWith(`${folder}/`);

export const readsFile = (inputs: readonly RenderInput[], file: string): boolean =>
  inputs.some(({ path, role }) => (role === "folder" ? isWithin(file, cleanPath(path)) : path === file));

const cleanPath = (path: string): string => normalize(`./${path}`).replace(/\/$/, "");

const appSources = ({ object }: RenderedApp): readonly Json[] =>
  [at(object, "spec", "source") ?? [], listAt(object, "spec", "sources")].flat();

/** The folders that the app's definition names. */
export function appFolders(app: RenderedApp): readonly string[] {
  const { object } = app;
  const generated = listGeneratedFolders(app);
  if (generated !== null) return generated;
  if (textAt(object, "kind") === "Kustomization") return [cleanPath(textAt(object, "spec", "path"))];
  if (textAt(object, "kind") === "HelmRelease") return [cleanPath(textAt(object, "spec", "chart", "spec", "chart"))];
  const hasFiles = (source: Json) =>
    textAt(source, "path") !== "" || textAt(source, "ref") + textAt(source, "chart") === "";
  return appSources(app)
    .filter(hasFiles)
    .map((source) => cleanPath(textAt(source, "path")));
}

/** Lists all that looks like a path in the definition, from the root and from the app's folders. A path ends before a variable. */
export function pathsNamedBy(app: RenderedApp): readonly string[] {
  const words = JSON.stringify(at(app.object, "spec") ?? null).match(/[\w$./@+{}-]+/g) ?? [];
  const paths = words.filter((word) => /\w.*\/|\/.*\w|\.(ya?ml|json)$/.test(word) && !word.startsWith("//"));
  const literalPaths = paths.map((word) => word.replace(/^\$[\w-]+\//, "/").replace(/[^/]*[${].*/, ""));
  return literalPaths.flatMap((word) =>
    [...(word === "" ? [] : ["."]), ...appFolders(app)].map((folder) => cleanPath(join(folder, word))),
  );
}

/** Lists all that the app can reach: its folders, the paths in its definition, and every `../` and link in those, recursively. */
export async function possibleInputs(directory: string, app: RenderedApp): Promise<readonly RenderInput[]> {
  const reached = await reachablePaths(directory, [...appFolders(app), ...pathsNamedBy(app)]);
  return reached.map((path) => ({ path, role: "folder" }));
}

const maxFiles = 5_000;
const parentPathPattern = /(?:\.\.\/)+[\w./@+-]*|(?<![\w./])\.\.(?![\w./])/g;

async function reachablePaths(directory: string, start: readonly string[]): Promise<readonly string[]> {
  const reached = new Set(start.filter((path) => !path.startsWith("..")));
  const seen = new Set<string>();
  for (const path of reached) {
    const files = [path, ...(await listFiles(directory, path))].filter((file) => !seen.has(file));
    for (const file of files) seen.add(file);
    if (seen.size > maxFiles) return ["."];
    const found = await mapConcurrently(files, 8, (file) => findReferences(directory, file));
    for (const next of found.flat()) if (!next.startsWith("..")) reached.add(next);
  }
  return [...reached];
}

async function findReferences(directory: string, path: string): Promise<readonly string[]> {
  const real = await realPathIn(directory, path);
  if (real !== path) return real === null ? [] : [real];
  const text = /\.md$/i.test(path) ? "" : ((await readInTree(directory, path))?.toString("utf8") ?? "");
  // A variable may complete the path, so only its whole folders count.
  const completePart = ({ 0: found, index }: RegExpExecArray) =>
    /[{$*]/.test(text[index + found.length] ?? "") ? found.replace(/[^/]*$/, "") : found;
  return [...text.matchAll(parentPathPattern)].map((found) => cleanPath(join(dirname(path), completePart(found))));
}

/** Returns nothing for a link, or for a path that is not a folder. */
export async function listFiles(directory: string, folder: string): Promise<readonly string[]> {
  if ((await realPathIn(directory, folder)) !== folder) return [];
  const entries = await readdir(join(directory, folder), { recursive: true, withFileTypes: true }).catch(() => []);
  return entries
    .filter((entry) => !entry.isDirectory())
    .map((entry) => relative(directory, join(entry.parentPath, entry.name)))
    .toSorted();
}
