// Renders a Helm upgrade so that only the typed values change, using number types that reproduce the manifest.

import type { JsonObject } from "../../../core/json/json.ts";
import { formatReleaseArgs, type NumberTypes, type ReleaseName, type SetValues } from "../../../core/records/helm.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { fingerprintOf } from "./content.ts";
import { typingsToTry } from "./integers.ts";
import { changedTemplates } from "./same-render.ts";

export type ReleaseLocation = ReleaseName & { readonly cluster: string };

export interface Upgrade {
  /** The stored release. */
  readonly base: JsonObject;
  readonly set: JsonObject;
  readonly numberTypes: NumberTypes;
}

interface Renderer {
  readonly place: ReleaseLocation;
  readonly release: JsonObject;
  readonly dryRun: (upgrade: Upgrade) => Promise<JsonObject | Refusal>;
  readonly key: Uint8Array;
}

interface Rendered {
  readonly release: JsonObject;
  readonly numberTypes: NumberTypes;
}

export async function renderUpgrade(renderer: Renderer, { set, integers }: SetValues): Promise<Rendered | Refusal> {
  const { place, release: base, dryRun, key } = renderer;
  const failures: Refusal[] = [];
  const mismatches: Refusal[] = [];
  for (const stored of typingsToTry(base)) {
    const unchanged = await dryRun({ base, set: {}, numberTypes: { integers: [], stored } });
    const mismatch = isRefusal(unchanged) ? unchanged : checkUnchanged(renderer, unchanged);
    if (mismatch !== null) {
      mismatches.push(mismatch);
      continue;
    }
    const upgrade = { base, set, numberTypes: { integers, stored } };
    // The new values may turn on a template that compares a stored number with one of the other type.
    const release = await dryRun(upgrade);
    if (isRefusal(release)) {
      failures.push(release);
      continue;
    }
    const again = await dryRun(upgrade);
    if (isRefusal(again)) return again;
    const isStable = fingerprintOf(again, key) === fingerprintOf(release, key);
    return isStable ? { release, numberTypes: upgrade.numberTypes } : unstable(place);
  }
  return failures[0] ?? mismatches[0] ?? unstable(place);
}

function checkUnchanged({ place, release }: Renderer, rendered: JsonObject): Refusal | null {
  const names = changedTemplates(release, rendered);
  if (names.length === 0) return null;
  const templates = names.slice(0, 3).join(", ").replaceAll("`", "").slice(0, 300);
  return refuse(
    "unstable-dry-run",
    `Helm release ${place.name} renders differently from its stored manifest even with unchanged values, in ${templates}. An upgrade would change more than you typed.`,
    `Causes are random or time-based fields, lookups, a post-renderer, or number types that Helm does not store. Upgrade it from the chart's source. Its revisions: \`/ops helm history ${formatReleaseArgs(place)}\``,
  );
}

function unstable({ name, namespace, cluster }: ReleaseLocation): Refusal {
  return refuse(
    "unstable-dry-run",
    `The chart of Helm release ${name} in ${namespace} on ${cluster} renders differently each time, so nobody can approve the result.`,
    "Give its random or time-based fields fixed values, or upgrade it from the chart's source.",
  );
}
