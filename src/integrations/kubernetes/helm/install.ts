// Downloads the chart of a new release, and renders it and its `crds` folders without a write.

import { type JsonObject, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { InstallableChart, InstallSpec, RenderedInstall } from "../../../core/ports/helm.ts";
import type { Assignment, ReleaseName } from "../../../core/records/helm.ts";
import { isRefusal, type Refusal, refuse, withHint } from "../../../core/refusal.ts";
import { assignedValues } from "../../../kubernetes/helm-values.ts";
import { routeSecretReads } from "../secret-reader/lookups.ts";
import { checkNoTemplate } from "../secret-reader/values.ts";
import { listFiles } from "./archive.ts";
import {
  asDryRun,
  type HelmParts,
  noReleasePrinted,
  printedRelease,
  type Reads,
  redactError,
  runReadOnly,
  runWithinMs,
} from "./calls.ts";
import { type Chart, checkPinned, fetchChart, noSuchVersion } from "./chart-source.ts";
import { parseObjects, releaseContent } from "./content.ts";
import { integerArgs } from "./integers.ts";
import type { HelmCall } from "./program.ts";
import { compareRenders, withPlaceholders } from "./random-lines.ts";
import { checkChartVersion, formatTemplates } from "./render-upgrade.ts";

interface Installation {
  readonly parts: HelmParts;
  readonly release: ReleaseName;
  readonly chart: Chart;
  readonly assignments: readonly Assignment[];
}

export async function openChart(
  parts: HelmParts,
  release: ReleaseName,
  spec: InstallSpec,
): Promise<InstallableChart | Refusal> {
  const { repository, assignments, approved } = spec;
  const template = parts.person === undefined ? null : checkNoTemplate({}, assignments);
  const chart = template ?? (await fetchChart(repository, spec.chart, parts.manifests));
  if (isRefusal(chart)) return chart;
  const replaced = approved === undefined ? null : checkPinned(approved, chart);
  if (replaced !== null) return replaced;
  if (chart?.pin === undefined) return noSuchVersion(spec.chart, repository.name);

  const installation = { parts, release, chart, assignments };
  return { pin: chart.pin, crds: () => renderCrds(installation), render: () => render(installation) };
}

/** The definitions are a request of their own, since they change what the chart renders. */
export function installCall(
  { name, namespace }: ReleaseName,
  chart: Chart,
  assignments: readonly Assignment[],
): HelmCall {
  const values = ["--values=-", ...integerArgs({}, assignments, "none")];
  return {
    args: ["install", name, chart.path, `--namespace=${namespace}`, "--skip-crds", ...values],
    chart: chart.files,
    values: assignedValues({}, assignments),
    withinMs: runWithinMs,
  };
}

async function render(installation: Installation): Promise<RenderedInstall | Refusal> {
  const { parts, chart, assignments } = installation;
  const first = await dryRun(installation);
  if (isRefusal(first)) return first;
  const second = checkChartVersion(chart, first) ?? (await dryRun(installation));
  if (isRefusal(second)) return second;

  const { lines, secretKeys, unstable } = compareRenders(first, second);
  if (unstable.length > 0)
    return refuse(
      "unstable-dry-run",
      `Chart ${chart.pin?.name} renders differently each time, in ${formatTemplates(unstable)}, so nobody can approve the result.`,
      "Only the values of Secrets may be random. Give the other fields fixed values, or install it in a terminal.",
    );
  // A typed template could look random now, and copy another Secret once it runs with the approved rights.
  const template = lines.length === 0 ? null : checkNoTemplate({}, assignments);
  if (template !== null) return withHint("Write the text that it stands for.", template);

  const content = await releaseContent(withPlaceholders(first, lines), parts);
  return isRefusal(content) ? content : { ...content, randomLines: lines, randomKeys: secretKeys };
}

async function dryRun(installation: Installation): Promise<JsonObject | Refusal> {
  const { release, chart, assignments } = installation;
  const output = await print(installation, asDryRun(installCall(release, chart, assignments)));
  if (isRefusal(output)) return output;
  return printedRelease(output) ?? refuseRender(installation, noReleasePrinted);
}

/** Only Helm knows which subcharts are on. It gets no templates, which may need the very definitions. */
async function renderCrds(installation: Installation): Promise<readonly KubeObject[] | Refusal> {
  const { parts, release, chart, assignments } = installation;
  const [archive] = chart.files.values();
  if (chart.crds.length === 0 || archive === undefined) return [];

  const server = await parts.reader.as(null).get("/version");
  if (isRefusal(server)) return server;
  const files = ((await listFiles(Buffer.from(archive))) ?? [])
    .map(({ name, data }) => [unpackedPath(name), data] as const)
    .filter(([path]) => /^chart\/(?:charts\/[^/]+\/)*(?:crds\/.+|(?:Chart|values|requirements)\.yaml)$/.test(path));

  const call = installCall(release, { ...chart, path: "./chart", files: new Map(files) }, assignments);
  const flags = ["--include-crds", `--kube-version=${textAt(server, "gitVersion")}`];
  const args = ["template", ...call.args.slice(1).filter((arg) => arg !== "--skip-crds"), ...flags];
  const output = await print(installation, { ...call, args });
  return isRefusal(output) ? output : parseObjects(output, parts);
}

/** `shop/charts/db-1.0.tgz/db/Chart.yaml` becomes `chart/charts/db-1.0.d/Chart.yaml`. */
function unpackedPath(name: string): string {
  return name.replace(/^[^/]*/, "chart").replaceAll(/(\/charts\/[^/]+)\.tgz\/[^/]*/g, "$1.d");
}

async function print(installation: Installation, call: HelmCall): Promise<string | Refusal> {
  const { parts } = installation;
  const result = await runReadOnly(parts, readsOf(installation), call);
  if (isRefusal(result)) return result;
  return result.error === null ? result.output : refuseRender(installation, await redactError(parts, result.error, []));
}

/** A chart reads as the person. The Secret reader only tells it that a Secret does not exist yet. */
function readsOf({ parts: { reader, person, known }, release }: Installation): Reads {
  if (person === undefined) return { api: reader };
  return {
    api: person,
    route: routeSecretReads({ account: reader, known, release, used: new Set(), isUnchanged: false }),
  };
}

function refuseRender({ release, chart }: Installation, why: string): Refusal {
  return refuse(
    "cannot-render",
    `Helm can't install ${chart.pin?.name} ${chart.pin?.version} as ${release.name}: ${why}`,
    "If it needs other values, give them with --set.",
  );
}
