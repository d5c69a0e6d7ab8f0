// Checks whether the trusted alert that gives an incident its powers still fires.

import type { ClusterScope } from "../../core/config/covered-clusters.ts";
import { webhookSenders } from "../../core/config/covered-clusters.ts";
import type { AlertSource } from "../../core/ports/signals.ts";
import { type FiredAlert, fingerprintOf } from "../../core/records/alert.ts";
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

/** The cluster labels and aliases that map alerts to clusters, for the webhook and for Alertmanager's list. */
export function alertSenders({
  inForce,
  systems,
  clusters,
}: Pick<Deps, "inForce" | "systems" | "clusters">): readonly ClusterScope[] {
  return webhookSenders(
    inForce().incidents.alerts ?? {},
    systems.instances("alertmanager").map(({ clusterScope }) => clusterScope),
    clusters.all().map(({ name }) => name),
  );
}

/** Returns why this alert is not known to be firing, as a clause to follow "but". Null while it fires. */
export async function firingDoubt(
  deps: Pick<Deps, "systems" | "clock" | "store" | "inForce" | "clusters">,
  { id, service, severityBy, truncatedGroups = [] }: Incident,
  name: string,
): Promise<string | null> {
  if (severityBy.kind === "alert" && severityBy.exporterNamespace !== undefined)
    return `its label names only the namespace ${severityBy.exporterNamespace}, and ${id} covers the whole cluster`;
  const firing = (await deps.store.incidents.alertsOf(id)).filter(({ isFiring }) => isFiring);
  const sources = alertSources(deps);
  if (sources.length === 0) {
    if (truncatedGroups.length > 0) return "its end may be missing from a truncated delivery";
    const isRecent = firing.some((item) => item.name === name && deps.clock.now() - item.heardAt < trustedForMs);
    return isRecent ? null : "no delivery has confirmed it in the last hour";
  }
  const fingerprints = new Set(firing.map(fingerprintOf));
  const lists = await Promise.all(sources.map((source) => source.firing(alertSenders(deps), name)));
  const listed = lists
    .flatMap((list) => (isRefusal(list) ? [] : list))
    .filter((item) => fingerprints.has(fingerprintOf(item)));
  // The sender chooses both the fingerprint and the labels, so only Alertmanager's own labels say what the alert is about.
  const isHere = ({ cluster, namespace, exporterNamespace }: FiredAlert): boolean =>
    cluster === service?.cluster && (exporterNamespace ?? namespace) === service.namespace;
  if (listed.some(({ alert }) => isHere(alert))) return null;
  if (listed.length > 0) return "Alertmanager lists it for another cluster or namespace";
  return lists.some(isRefusal)
    ? "Alertmanager can't be asked whether it still fires"
    : "Alertmanager does not list it as firing";
}
