// Reads the files of an app, or of its parent, that may hold a field's value.
import { readdir } from "node:fs/promises";
import { dirname, join } from "node:path/posix";
import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { textAt } from "../../../core/json/json.ts";
import { withoutHash } from "../../../core/kube/generated-name.ts";
import type { RenderInput } from "../../../core/ports/rendering.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { stepName } from "../../../kubernetes/locate/fields.ts";
import type { Goal } from "../../../kubernetes/locate/goal.ts";
import { valuesReadBy } from "../../../kubernetes/locate/passed-through.ts";
import { makeBaseFileTest } from "./bases.ts";
import { type Input, isValues, soughtText } from "./candidate.ts";
import { withGeneratorFiles } from "./generator-files.ts";
import { nodeItems, nodeText } from "./nodes.ts";
import { listFiles, readsFile } from "./readers.ts";
import type { Renders } from "./renders.ts";
import { type Edits, readInTree, readSource, realPathIn } from "./sources.ts";
import type { AppInCluster, Search } from "./wanted.ts";

type ListedFile = RenderInput & Pick<Input, "subchart">;

interface Sought {
  readonly goal: Goal;
  readonly edits: Edits;
  /** The files that configured places name. */
  readonly configured: readonly string[];
}

/** Returns the files, narrowest first, or none if the renderer can't list them. */
export async function readInputs(
  renders: Renders,
  app: AppInCluster,
  { goal, edits, configured }: Sought,
): Promise<readonly Input[] | Refusal> {
  const { search } = renders;
  const listed = await renders.inputs(app);
  const isParents = app === search.parent;
  // The value may be in the app's own files, so a parent that the bot can't render is not an error.
  if (isRefusal(listed)) return isParents && listed.code === "cannot-render" ? [] : listed;
  const subcharts = isParents ? [] : await subchartDefaults(search, listed);
  if (isRefusal(subcharts)) return subcharts;
  const listedFiles = listed.filter(
    ({ path, role }) => role !== "folder" && !subcharts.some((subchart) => subchart.path === path),
  );
  const extraFiles = configured.filter(
    (file) => readsFile(listed, file) && ![...listedFiles, ...subcharts].some(({ path }) => path === file),
  );
  const files: readonly ListedFile[] = [
    ...listedFiles,
    ...subcharts,
    ...extraFiles.map((path) => ({ path, role: "other" as const })),
  ];
  const isBase = await makeBaseFileTest(search, app, listed);
  const inputs = await mapConcurrently(files, 8, async (file): Promise<readonly Input[] | Refusal> => {
    const searchTerms =
      configured.includes(file.path) || isValues(file)
        ? [""]
        : isParents
          ? parentSearchTerms(search, file, goal)
          : appSearchTerms(search, file, goal);
    const source = await readSource(search, file.path, edits, searchTerms);
    if (source === null || isRefusal(source)) return source ?? [];
    const isChart = file.role === "defaults" && !isParents && goal.kind === "other";
    const valuesRead = isChart ? await valuesReadByTemplates(search, file) : [];
    const locked = source.locked ?? checkChartIsRead(app);
    return [{ ...file, ...source, locked, isParents, isBase: isBase(file), valuesRead }];
  });
  const read = inputs.flatMap((input) => (isRefusal(input) ? [] : input));
  const reading = { goal, edits, isParents, isBase: (path: string) => isBase({ path, role: "other" }) };
  return inputs.find(isRefusal) ?? withGeneratorFiles(renders, read, reading);
}

/** Whether the file exists, and the app or its parent reads it. */
export async function isReadByApps(
  { search: { app, parent, trees }, inputs }: Renders,
  file: string,
): Promise<boolean> {
  const lists = await Promise.all([app, parent ?? []].flat().map(inputs));
  const isListed = lists.some((listed) => !isRefusal(listed) && readsFile(listed, file));
  return isListed && (await realPathIn(trees[0].directory, file)) === file;
}

async function valuesReadByTemplates({ trees: [{ directory }] }: Search, { path, subchart }: ListedFile) {
  const files = await listFiles(directory, join(dirname(path), "templates"));
  const texts = await mapConcurrently(files, 8, async (file) => (await readInTree(directory, file))?.toString() ?? "");
  return valuesReadBy(texts, subchart === undefined ? [] : [subchart]);
}

function appSearchTerms({ workload }: Search, { role }: RenderInput, goal: Goal): readonly string[] {
  if (role === "manifest") return [workload.kind];
  return role === "patch" || role === "other"
    ? [workload.kind, soughtText(goal), ...(goal.kind === "other" ? [stepName(goal.path.at(-1) ?? "")] : [])]
    : [""];
}

/** A parent may have a file for each of hundreds of apps. */
function parentSearchTerms({ app }: Search, { role }: RenderInput, goal: Goal): readonly string[] {
  const names = [app.object, ...app.related].map((object) => withoutHash(textAt(object, "metadata", "name")));
  if (role === "manifest") return names;
  return [...names, soughtText(goal), ...(role === "kustomization" ? ["patches"] : [])];
}

/** By default, Flux packs a chart and its values files again only when its version changes. */
export function checkChartIsRead({ object }: AppInCluster): string | null {
  const strategy = textAt(object, "spec", "chart", "spec", "reconcileStrategy");
  const isByVersion = textAt(object, "kind") === "HelmRelease" && strategy !== "Revision";
  return isByVersion ? "reaches the cluster only with a new version of the chart" : null;
}

/** The values.yaml of each subchart in the repository, with the key below which other values override it. */
async function subchartDefaults(
  search: Search,
  listed: readonly RenderInput[],
): Promise<readonly ListedFile[] | Refusal> {
  const folder = listed.find(({ role }) => role === "folder")?.path;
  const chart = folder === undefined ? null : await readSource(search, join(folder, "Chart.yaml"), new Map(), [""]);
  if (folder === undefined || chart === null || isRefusal(chart)) return isRefusal(chart) ? chart : [];
  const dependencies = nodeItems(chart.documents[0], "dependencies");
  const vendored = await readdir(join(search.trees[0].directory, folder, "charts")).catch(() => []);
  const undeclared = vendored
    .toSorted()
    .filter((name) => !dependencies.some((dependency) => nodeText(dependency, "name") === name));
  const declared = dependencies.map((dependency) => {
    const [name, url] = [nodeText(dependency, "name"), nodeText(dependency, "repository")];
    const isOutside = url.startsWith("file://") && !vendored.some((found) => found === name);
    return [isOutside ? url.slice("file://".length) : `charts/${name}`, nodeText(dependency, "alias") || name] as const;
  });
  const all = [...declared, ...undeclared.map((name) => [`charts/${name}`, name] as const)];
  return all.map(([path, subchart]) => ({ path: join(folder, path, "values.yaml"), role: "defaults", subchart }));
}
