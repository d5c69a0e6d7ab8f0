// Renders a Helm upgrade so that only what was typed changes, using number types that reproduce the manifest.

import { type JsonObject, listAt } from "../../../core/json/json.ts";
import type { UpgradeSpec } from "../../../core/ports/helm.ts";
import {
  type Assignment,
  formatReleaseArgs,
  type ReleaseName,
  type StoredIntegers,
} from "../../../core/records/helm.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { type Chart, type Charts, releaseChartVersion } from "./chart-source.ts";
import { upgradeFingerprint } from "./content.ts";
import { typingsToTry } from "./integers.ts";
import { changedTemplates, hasOtherChecksums, unstableTemplates } from "./same-render.ts";

export type ReleaseLocation = ReleaseName & { readonly cluster: string };

export interface Upgrade {
  /** The stored release. */
  readonly base: JsonObject;
  readonly chart: Chart;
  readonly assignments: readonly Assignment[];
  readonly stored: StoredIntegers;
}

interface Renderer {
  readonly place: ReleaseLocation;
  readonly release: JsonObject;
  readonly charts: Charts;
  readonly dryRun: (upgrade: Upgrade) => Promise<JsonObject | Refusal>;
  /** May give the result of an earlier dry run with the same input. */
  readonly cachedDryRun: Renderer["dryRun"];
  readonly key: Uint8Array;
}

interface Rendered {
  readonly release: JsonObject;
  readonly stored: StoredIntegers;
  readonly renewsChecksums: boolean;
}

export async function renderUpgrade(
  renderer: Renderer,
  { assignments, isTrial }: Pick<UpgradeSpec, "assignments" | "isTrial">,
): Promise<Rendered | Refusal> {
  const { place, release: base, charts, dryRun, cachedDryRun, key } = renderer;
  const failures: Refusal[] = [];
  const mismatches: Refusal[] = [];
  for (const stored of typingsToTry(base)) {
    const unchanged = await cachedDryRun({ base, chart: charts.running, assignments: [], stored });
    const baseline = isRefusal(unchanged) ? unchanged : (checkUnchanged(renderer, unchanged) ?? unchanged);
    if (isRefusal(baseline)) {
      mismatches.push(baseline);
      continue;
    }
    const upgrade = { base, chart: charts.next, assignments, stored };
    // The new values may turn on a template that compares a stored number with one of the other type.
    const release = await cachedDryRun(upgrade);
    if (isRefusal(release)) {
      failures.push(release);
      continue;
    }
    const second = checkChartVersion(charts.next, release) ?? (isTrial ? release : await dryRun(upgrade));
    if (isRefusal(second)) return second;
    return upgradeFingerprint(second, key) === upgradeFingerprint(release, key)
      ? { release, stored, renewsChecksums: hasOtherChecksums(base, baseline) }
      : refuseUnstable(place, unstableTemplates(release, second));
  }
  return failures[0] ?? mismatches[0] ?? refuseUnstable(place, []);
}

/** Checks the chart's name and version, because rules and approvers rely on them. */
export function checkChartVersion({ pin }: Chart, rendered: JsonObject): Refusal | null {
  const { name, version } = releaseChartVersion(rendered);
  if (pin === undefined || (pin.name === name && pin.version === version)) return null;
  return refuse(
    "target-refuses",
    `What Helm repository ${pin.repository} offers as ${pin.name} ${pin.version} has another name or version in its Chart.yaml.`,
    "Nothing was done. Tell whoever publishes the chart.",
  );
}

export const formatTemplates = (names: readonly string[]): string =>
  names.slice(0, 3).join(", ").replaceAll("`", "").slice(0, 300);

function checkUnchanged({ place, release, charts }: Renderer, rendered: JsonObject): Refusal | null {
  const names = changedTemplates(release, rendered);
  if (names.length === 0) return null;
  const { pin } = charts.running;
  if (pin === undefined && listAt(release, "chart", "templates").length === 0)
    return refuse(
      "unstable-dry-run",
      `The chart that is stored with Helm release ${place.name} has no templates, so an upgrade would remove the release's objects.`,
      "Upgrade it in a terminal, with the chart that it came from.",
    );
  const other = pin === undefined ? "" : `another chart than ${pin.name} ${pin.version} of ${pin.repository}, `;
  return refuse(
    "unstable-dry-run",
    `Helm release ${place.name} renders differently from its stored manifest even with unchanged values, in ${formatTemplates(names)}. An upgrade would change more than you typed.`,
    `Causes are ${other}random or time-based fields, lookups, templates that tell an upgrade from an installation, a post-renderer, or number types that Helm does not store. Upgrade it in a terminal. Its revisions: \`/ops helm history ${formatReleaseArgs(place)}\``,
  );
}

function refuseUnstable({ name, namespace, cluster }: ReleaseLocation, templates: readonly string[]): Refusal {
  const where = templates.length === 0 ? "" : `, in ${formatTemplates(templates)}`;
  return refuse(
    "unstable-dry-run",
    `The chart of Helm release ${name} in ${namespace} on ${cluster} renders differently each time${where}, so nobody can approve the result.`,
    "Give its random or time-based fields fixed values, or upgrade it in a terminal.",
  );
}
