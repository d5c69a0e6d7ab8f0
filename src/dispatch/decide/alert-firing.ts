// Checks whether the trusted alert that gives an incident its powers still fires.

import type { AlertSource } from "../../core/ports/signals.ts";
import { fingerprintOf } from "../../core/records/alert.ts";
import type { Incident } from "../../core/records/incident.ts";
import { isRefusal } from "../../core/refusal.ts";
import { hourMs } from "../../core/time/duration.ts";
import type { Deps } from "../deps.ts";

/** Without an Alertmanager to ask, an alert gives powers this long after its last delivery. */
const trustedForMs = hourMs;

export function alertSources({ systems }: Pick<Deps, "systems">): readonly (AlertSource & { readonly key: string })[] {
  return systems
    .signals()
    .flatMap(({ key, signals: { source } }) => (source === undefined ? [] : [{ ...source, key }]));
}

/** Returns why this alert is not known to be firing, as a clause to follow "but". Null while it fires. */
export async function firingDoubt(
  deps: Pick<Deps, "systems" | "clock" | "store">,
  { id, truncatedGroups = [] }: Incident,
  name: string,
): Promise<string | null> {
  const known = (await deps.store.incidents.alertsOf(id)).filter(({ isFiring }) => isFiring);
  const sources = alertSources(deps);
  if (sources.length === 0) {
    if (truncatedGroups.length > 0) return "its end may be missing from a truncated delivery";
    const isRecent = known.some((one) => one.name === name && deps.clock.now() - one.heardAt < trustedForMs);
    return isRecent ? null : "no delivery has confirmed it in the last hour";
  }
  const fingerprints = new Set(known.map(fingerprintOf));
  // Only fingerprints are compared, so no cluster is read.
  const lists = await Promise.all(sources.map((source) => source.firing([], name)));
  if (lists.some((list) => !isRefusal(list) && list.some((one) => fingerprints.has(fingerprintOf(one))))) return null;
  return lists.some(isRefusal)
    ? "Alertmanager can't be asked whether it still fires"
    : "Alertmanager does not list it as firing";
}
