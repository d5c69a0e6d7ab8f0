// Reads the files of the app and its parent that may hold a field's value, and says which of them are bases.
import { basename, dirname, join } from "node:path/posix";
import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { textAt } from "../../../core/json/json.ts";
import type { RenderInput } from "../../../core/ports/rendering.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { Input } from "./candidate.ts";
import type { Goal } from "./goal.ts";
import { parseImage } from "./image.ts";
import { filesIn, foldersOf, isWithin } from "./readers.ts";
import type { Renders } from "./renders.ts";
import { type Edits, readInTree, readSource } from "./sources.ts";
import type { AppInCluster } from "./wanted.ts";

export async function readInputs(
  renders: Renders,
  app: AppInCluster,
  goal: Goal,
  edits: Edits,
): Promise<readonly Input[]> {
  const { search } = renders;
  const listed = await renders.inputs(app);
  if (isRefusal(listed)) return [];
  const isParents = app === search.parent;
  const current = String(goal.current ?? "");
  const value =
    goal.kind === "image" ? parseImage(current).tag || current : goal.kind === "replicas" ? "replica" : current;
  const definitions = [search.app.object, ...search.app.related].map((object) => textAt(object, "metadata", "name"));
  const inManifests = isParents ? [textAt(search.app.object, "kind"), ...definitions] : [search.workload.kind];
  const files = listed.filter(({ role }) => role !== "folder");
  const inputs = await mapConcurrently(files, 8, async ({ path, role }) => {
    const needles =
      role === "manifest"
        ? files.length > 50 && isParents
          ? definitions
          : inManifests
        : role === "other"
          ? [value]
          : [""];
    const source = await readSource(search, path, edits, needles);
    return source === null ? [] : [{ ...source, role, isParents }];
  });
  const isShared = await sharedBy(search.trees[0].directory, listed, foldersOf(app));
  return inputs.flat().map((input) => ({ ...input, isBase: isShared(input) }));
}

const baseName = /(^|\/)_?(bases?|common|shared|defaults?)(\/|$)/i;
const isKustomization = (path: string): boolean => /^kustomization(\.ya?ml)?$/i.test(basename(path));

/**
 * Outside the app's folder, only an overlay that no other kustomization includes is the app's own.
 * The repository is asked and not the clusters, because the bot may not know every environment.
 */
async function sharedBy(
  directory: string,
  listed: readonly RenderInput[],
  folders: readonly string[],
): Promise<(input: RenderInput) => boolean> {
  const folderOf = (path: string) => folders.find((folder) => isWithin(path, folder));
  const isNamedBase = (path: string) => baseName.test(dirname(path).slice(folderOf(path)?.replace(/^\.$/, "").length));
  const ours = listed.filter(({ role }) => role === "kustomization").map(({ path }) => path);
  const outside = ours.filter((path) => folderOf(path) === undefined && !isNamedBase(path));
  const included = outside.length === 0 ? [] : await includedByOthers(directory, ours);
  const overlays = outside.map(dirname).filter((folder) => !included.includes(folder));
  return ({ path, role }) => {
    if (ours.length === 0 || role === "values" || role === "defaults") return false;
    if (folderOf(path) !== undefined) return isNamedBase(path);
    return (
      role === "manifest" ||
      included.includes(path) ||
      !overlays.some((folder) => isWithin(path, folder)) ||
      included.includes(dirname(path))
    );
  };
}

/** What the other kustomizations of the repository include, also by way of ours. */
async function includedByOthers(directory: string, ours: readonly string[]): Promise<readonly string[]> {
  const entriesOf = async (path: string) => {
    const text = (await readInTree(directory, path))?.bytes.toString("utf8") ?? "";
    return (text.replaceAll(/#.*/g, "").match(/[\w./@+-]+/g) ?? [])
      .map((word) => join(dirname(path), word).replace(/\/$/, ""))
      .filter((one) => one !== dirname(path));
  };
  const others = (await filesIn(directory, ".")).filter((path) => isKustomization(path) && !ours.includes(path));
  const included = new Set((await mapConcurrently(others, 8, entriesOf)).flat());
  const byFolder = new Map(ours.map((path) => [dirname(path), path]));
  for (const folder of included) {
    const path = byFolder.get(folder);
    if (path !== undefined) for (const entry of await entriesOf(path)) included.add(entry);
  }
  return [...included];
}
