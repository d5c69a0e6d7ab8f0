// Collects the files of a chart, with the dependencies that `helm dependency build` would add.
import { posix } from "node:path";
import { type Json, listAt, textAt } from "../../core/json/json.ts";
import { isChartVersion, isDigest } from "../../core/ports/chart-repositories.ts";
import { type Files, joinInside } from "./files.ts";
import { addCopy, type Copies } from "./program.ts";
import { cannotRender } from "./refused.ts";
import type { Work } from "./work.ts";

export interface ChartFolder {
  readonly files: Files;
  readonly folder: string;
  /** Files that the controller does not get. */
  readonly isIgnored?: (path: string) => Promise<boolean>;
}

/** Returns the files by their paths below `chart/`. It is empty while only the inputs are being listed. */
export async function copyChart(work: Work, chart: ChartFolder): Promise<Copies> {
  const copies: Copies = new Map();
  await copyFolder(work, chart, { copies, to: "chart" });
  const dependencies = await readDependencies(work, chart, ["Chart.yaml", "requirements.yaml"]);
  if (await areVendored(chart, dependencies)) return copies;
  for (const name of copies.keys()) if (/^chart\/charts\/[^/]+\.tgz$/.test(name)) copies.delete(name);
  const locked = await readDependencies(work, chart, ["Chart.lock", "requirements.lock"]);
  for (const [index, dependency] of dependencies.entries()) {
    const [name, url] = [textAt(dependency, "name"), textAt(dependency, "repository")];
    const to = `chart/charts/dependency-${index}`;
    if (url.startsWith("file://"))
      await copyFolder(
        work,
        { ...chart, folder: joinInside(chart.folder, url.slice("file://".length)) },
        { copies, to },
      );
    else if (url !== "" && work.isRendering) {
      const lock = textAt(locked[index], "name") === name ? textAt(locked[index], "version") : "";
      const version = exactVersion(name, textAt(dependency, "version"), lock);
      addCopy(copies, `${to}.tgz`, await work.downloads.chart({ url, name, version }, work.job.cluster.name));
    }
  }
  return copies;
}

/** For a range, returns the version or the digest that Chart.lock or the app's controller has already chosen. */
export function exactVersion(name: string, requested: string, chosen: string): string {
  const version = [requested, chosen].find(
    (candidate) => isDigest(candidate) || (/^v?\d+\.\d+\.\d+(?:[-+]|$)/.test(candidate) && isChartVersion(candidate)),
  );
  if (version !== undefined) return version;
  const why = `chart ${name} has the range “${requested}”, and nothing says which version is in use`;
  throw cannotRender(why, "Name an exact version, or commit the Chart.lock.");
}

export async function copyFolder(work: Work, chart: ChartFolder, into: { copies: Copies; to: string }): Promise<void> {
  const { files, folder, isIgnored } = chart;
  await files.use(posix.join(folder, "values.yaml"), "defaults");
  await files.use(folder, "folder");
  const waiting = ["."];
  for (const subfolder of waiting)
    for (const [name, kind] of await files.list(posix.join(folder, subfolder))) {
      await work.step();
      const [relative, path] = [posix.join(subfolder, name), posix.join(folder, subfolder, name)];
      const isFolder = (await files.find(path))?.kind === "folder";
      if (kind === "link") await files.use(path, isFolder ? "folder" : "other");
      if (isFolder) waiting.push(relative);
      else if (work.isRendering && !(await isIgnored?.(path)))
        addCopy(into.copies, posix.join(into.to, relative), await files.read(path));
    }
}

async function readDependencies(
  work: Work,
  { files, folder }: ChartFolder,
  names: readonly string[],
): Promise<readonly Json[]> {
  for (const path of names.map((name) => posix.join(folder, name))) {
    const listed =
      (await files.find(path)) === null
        ? []
        : listAt(await work.yaml.map(await files.text(path), path), "dependencies");
    if (listed.length > 0) return listed;
  }
  return [];
}

/** Whether `charts/` holds all dependencies. Like Helm, it compares only the names. */
async function areVendored({ files, folder }: ChartFolder, dependencies: readonly Json[]): Promise<boolean> {
  const charts = posix.join(folder, "charts");
  const entries = (await files.find(charts))?.kind === "folder" ? [...(await files.list(charts)).keys()] : [];
  const names = entries.map((name) => name.replace(/(?:-v?\d+\.\d+\.\d+.*)?\.tgz$/, ""));
  return dependencies.every((dependency) => names.includes(textAt(dependency, "name")));
}
