// Chooses the charts of an upgrade: from the one configured repository that has the running version, else the stored one.

import { createHash } from "node:crypto";
import { type JsonObject, textAt } from "../../../core/json/json.ts";
import {
  type ChartRepository,
  type ChartVersion,
  isChartName,
  isChartVersion,
} from "../../../core/ports/chart-repositories.ts";
import { chartSystem } from "../../../core/ports/chart-system.ts";
import type { UpgradeSpec } from "../../../core/ports/helm.ts";
import type { Manifests } from "../../../core/ports/manifests.ts";
import type { PinnedChart } from "../../../core/records/helm.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { type ArchivedFile, listFiles, maxUnpackedBytes } from "./archive.ts";
import { type ChartFiles, chartFiles, hasSubcharts, isSafeSchema, maySwitchOnSubchart } from "./chart.ts";

export interface Chart {
  /** Helm's argument, which names a folder or a file among `files`. */
  readonly path: string;
  readonly files: ChartFiles;
  /** Absent for the stored chart. */
  readonly pin?: PinnedChart;
  /** Hashes of the files in the `crds` folders of the chart and its subcharts. */
  readonly crds: readonly string[];
}

export interface Charts {
  readonly running: Chart;
  readonly next: Chart;
}

export interface Sources {
  readonly repositories: readonly ChartRepository[];
  readonly manifests: Manifests;
}

export const releaseChartVersion = (release: JsonObject): ChartVersion => ({
  name: textAt(release, "chart", "metadata", "name"),
  version: textAt(release, "chart", "metadata", "version"),
});

export async function resolveCharts(
  release: JsonObject,
  { repositories, version, approved, assignments }: UpgradeSpec,
  manifests: Manifests,
): Promise<Charts | Refusal> {
  const stored = releaseChartVersion(release);
  const target = { ...stored, version: version ?? stored.version };
  const isSame = target.version === stored.version;
  const isAddressable = isChartName(stored.name) && isChartVersion(stored.version);
  const candidates = isAddressable ? repositories.filter((repository) => repository.offers(stored.name)) : [];
  const running = await findChartOrigin(stored, { repositories: candidates, manifests });
  if (isRefusal(running)) return running;
  const origin = candidates.find(({ name }) => name === running?.pin?.repository);
  const next = isSame || origin === undefined ? running : await fetchChart(origin, target, manifests);
  if (isRefusal(next)) return next;
  const replaced = approved?.version === target.version ? checkPinned(approved, next) : null;
  if (replaced !== null) return replaced;
  if (running !== null) return next === null ? noSuchVersion(target, origin?.name) : { running, next };
  const hasSubchartsText = `The chart of Helm release ${textAt(release, "name")} has subcharts`;
  const needsRepository = (need: string): Refusal => noRepositoryRefusal(stored, candidates, need);
  if (!isSame) return needsRepository("A new version must come from the repository that has the running one.");
  if (hasSubcharts(release)) return needsRepository(`${hasSubchartsText}, which Helm does not store.`);
  if (maySwitchOnSubchart(release, assignments))
    return needsRepository(`${hasSubchartsText} that these values may switch on, and Helm does not store them.`);
  const chart = storedChart(release);
  return isRefusal(chart) ? chart : { running: chart, next: chart };
}

export function storedChart(release: JsonObject): Chart | Refusal {
  const files = chartFiles(release);
  if (isRefusal(files)) return files;
  return { path: "./chart", files: new Map([...files].map(([name, data]) => [`chart/${name}`, data])), crds: [] };
}

/** Fetches the approved archive, and refuses if it is missing or has changed. */
export async function pinnedChart(pin: PinnedChart, { repositories, manifests }: Sources): Promise<Chart | Refusal> {
  const origin = repositories.find((repository) => repository.name === pin.repository && repository.offers(pin.name));
  const chart = origin === undefined ? null : await fetchChart(origin, pin, manifests);
  if (isRefusal(chart)) return chart;
  return chart === null ? refuseMissingChart(pin) : (checkPinned(pin, chart) ?? chart);
}

/** A release does not record where its chart came from. An unreachable repository may be the right one. */
async function findChartOrigin(
  chart: ChartVersion,
  { repositories, manifests }: Sources,
): Promise<Chart | null | Refusal> {
  const found: Chart[] = [];
  for (const repository of repositories) {
    const fetched = await fetchChart(repository, chart, manifests);
    if (isRefusal(fetched)) return fetched;
    if (fetched !== null) found.push(fetched);
  }
  if (new Set(found.map(({ pin }) => pin?.digest)).size <= 1) return found[0] ?? null;
  return refuse(
    "ambiguous-target",
    `The Helm repositories ${found.map(({ pin }) => pin?.repository).join(" and ")} have different archives of chart ${chart.name} ${chart.version}.`,
    `The bot's admin must say which one counts, with the keys charts or clusters under ${chartSystem}.`,
  );
}

export async function fetchChart(
  repository: ChartRepository,
  { name, version }: ChartVersion,
  manifests: Manifests,
): Promise<Chart | null | Refusal> {
  const archive = await repository.fetch({ name, version }, manifests);
  if (archive === null || isRefusal(archive)) return archive;
  const refuseChart = (why: string): Refusal =>
    refuse(
      "unsupported-strategy",
      `Chart ${name} ${version} in Helm repository ${repository.name} ${why}.`,
      "Run Helm in a terminal, or tell whoever publishes the chart.",
    );
  const files = await listFiles(archive.bytes);
  if (files === null)
    return refuseChart(`is no archive of plain files, or unpacks to more than ${maxUnpackedBytes / 1e6} MB`);
  if (!files.every((file) => !file.name.endsWith("/values.schema.json") || isSafeSchema(file.data.toString())))
    return refuseChart("has a values schema that is unreadable or refers to other files");
  return {
    path: "./chart.tgz",
    files: new Map([["chart.tgz", archive.bytes]]),
    pin: { repository: repository.name, name, version, digest: archive.digest },
    crds: files.filter(isCrd).map(({ data }) => createHash("sha256").update(data).digest("hex")),
  };
}

const isCrd = ({ name }: ArchivedFile): boolean =>
  /^[^/]+\/(?:charts\/(?:[^/]+\.tgz\/)?[^/]+\/)*crds\/.+\.(?:ya?ml|json)$/.test(name);

export function checkPinned(pin: PinnedChart, current: Chart | null): Refusal | null {
  if (current?.pin === undefined) return refuseMissingChart(pin);
  if (current.pin.digest === pin.digest) return null;
  return refuse(
    "plan-drifted",
    `Chart ${pin.name} ${pin.version} was published again after this request: its digest is ${current.pin.digest}, not ${pin.digest}.`,
    "Find out why. To use the new archive, send the command again.",
  );
}

const refuseMissingChart = ({ name, version, repository }: PinnedChart): Refusal => ({
  ...refuse(
    "plan-drifted",
    `The bot no longer gets chart ${name} ${version} from Helm repository ${repository}.`,
    "Send the command again.",
  ),
  isRetryable: true,
});

export const noSuchVersion = ({ name, version }: ChartVersion, repository = ""): Refusal =>
  refuse(
    "no-such-revision",
    `Helm repository ${repository} has no version ${version} of chart ${name}.`,
    "Type the chart's version exactly as the repository has it. It is not the app's version.",
  );

function noRepositoryRefusal(
  { name, version }: ChartVersion,
  candidates: readonly ChartRepository[],
  need: string,
): Refusal {
  const where =
    candidates.length === 0 ? "" : ` The bot asked ${candidates.map((repository) => repository.name).join(", ")}.`;
  return {
    ...refuse(
      "no-such-system",
      `${need} No configured repository offers ${`${name} ${version}`.replaceAll("`", "").slice(0, 200)}.${where}`,
      `The bot's admin must add the chart's repository or registry to ${chartSystem} in the configuration: see docs/use/delivery/helm.md.`,
    ),
    byOthers: true,
  };
}
