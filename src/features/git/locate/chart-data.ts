// Finds candidates in the files that a chart's templates read with `.Files`, such as one file for each app's tag.
import { basename, relative } from "node:path/posix";
import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { textAt } from "../../../core/json/json.ts";
import type { RenderInput } from "../../../core/ports/rendering.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { Goal } from "../../../kubernetes/locate/goal.ts";
import { parseImage } from "../../../kubernetes/locate/image.ts";
import { type Candidate, type Input, soughtText } from "./candidate.ts";
import { chartFilePattern, makeUnusedFileTest } from "./chart-files.ts";
import { inPlaceCandidates } from "./in-place.ts";
import { checkChartIsRead } from "./inputs.ts";
import { listFiles } from "./readers.ts";
import type { Renders } from "./renders.ts";
import { type Edits, readSource } from "./sources.ts";
import type { AppInCluster } from "./wanted.ts";

const maxFiles = 2_000;
const valuesFilePattern = /^(ci\/|values\/|[^/]*values[^/]*\.ya?ml$)/i;
const splitWords = (text: string): readonly string[] => text.toLowerCase().match(/[a-z\d]+/g) ?? [];

/** `reader` is the app or its parent. */
export async function chartDataCandidates(
  renders: Renders,
  reader: AppInCluster,
  goal: Goal,
  edits: Edits,
): Promise<readonly Candidate[] | Refusal> {
  const { search } = renders;
  const { directory } = search.trees[0];
  const listed = await renders.inputs(reader);
  const folder = isRefusal(listed) ? undefined : listed.find(({ role }) => role === "folder")?.path;
  if (isRefusal(listed) || folder === undefined) return [];
  const unlisted = (await listFiles(directory, folder)).filter(
    (path) => !chartFilePattern.test(relative(folder, path)) && !listed.some((input) => input.path === path),
  );
  const files = unlisted.filter((path) => !valuesFilePattern.test(relative(folder, path)) && !/\.md$/i.test(path));
  if (files[0] === undefined || (await makeUnusedFileTest(directory)(reader, listed, files[0]))) return [];
  const names = [...goal.names, textAt(search.app.object, "metadata", "name"), imageName(goal)];
  const isNamed = (path: string) =>
    relative(folder, path)
      .split("/")
      .some((part) => names.includes(part.replace(/\.\w+$/, "")));
  const likely = [...files.filter(isNamed), ...files.filter((path) => !isNamed(path))].slice(0, maxFiles);
  const sources = await mapConcurrently(likely, 8, (path) => readSource(search, path, edits, [soughtText(goal)]));
  const inputs = sources.flatMap((source): readonly Input[] => {
    if (source === null || isRefusal(source)) return [];
    const locked = source.locked ?? checkChartIsRead(reader);
    return [{ ...source, locked, role: "other", isParents: reader === search.parent, isBase: false }];
  });
  // The bot may not know every environment. So a place is this one's only if it names it, or if there can be no other.
  const environment = environmentWords(reader, listed).filter((word) => !names.flatMap(splitWords).includes(word));
  const isOnlyEnvironment =
    files.length === unlisted.filter((path) => !/\.md$/i.test(path)).length && !hasValues(reader);
  const found = inPlaceCandidates(inputs, goal, search).map((candidate): Candidate => {
    const words = splitWords([relative(folder, candidate.input.path), ...candidate.path].join(" "));
    const isOwn = isOnlyEnvironment || environment.some((word) => words.includes(word));
    const fit = candidate.fit + (isNamed(candidate.input.path) ? 10 : 0);
    return { ...candidate, fit, tier: isOwn ? candidate.tier : "base" };
  });
  // Other environments often have the same value in their files.
  const own = found.filter(({ tier, input }) => tier !== "base" && isNamed(input.path));
  return sources.find(isRefusal) ?? (own.length > 0 ? found.filter(({ tier }) => tier !== "base") : found);
}

/** Whether the file lies in one of these inputs' charts, and holds the values of some other app. */
export const isOthersValues = (listed: readonly RenderInput[], file: string): boolean =>
  !listed.some(({ path }) => path === file) &&
  listed.some(({ path, role }) => role === "folder" && valuesFilePattern.test(relative(path, file)));

const imageName = ({ kind, current }: Goal): string =>
  kind === "image" ? basename(parseImage(String(current)).name) : "";

const hasValues = ({ object }: AppInCluster): boolean => /"(value|parameters)/.test(JSON.stringify(object.spec));

const commonWord =
  /^(\d+|clusters?|k8s|values?|ya?ml|json|common|base|globals?|defaults?|shared|secrets?|images?|tags?|versions?|apps?|envs?)$/;
const settingPattern = /(?:env|environment|stage|cluster)(?:name)?"?(?::|,"value":) ?\\?"?([\w-]{1,63})/gi;

/** The words that tell this app's environment from others: in the names of its values files and cluster, and in its settings. */
function environmentWords({ object, cluster }: AppInCluster, listed: readonly RenderInput[]): readonly string[] {
  const folder = listed.find(({ role }) => role === "folder")?.path ?? ".";
  const files = listed.filter(({ role }) => role === "values").map(({ path }) => relative(folder, path));
  const settings = [...JSON.stringify(object.spec).matchAll(settingPattern)].map(([, value = ""]) => value);
  return [...files, ...settings, cluster.name].flatMap(splitWords).filter((word) => !commonWord.test(word));
}
