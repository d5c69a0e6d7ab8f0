// Matches the destinations of Argo CD's Applications to the configured clusters, by address and by what runs there.
// Argo CD's own list of clusters is in Secrets, with their credentials, so it is never read.

import { type JsonObject, textAt } from "../../core/json/json.ts";
import {
  type ArgoDestination,
  destinationCluster,
  type MappedCluster,
  normalizeServer,
} from "../../core/kube/argo-destination.ts";
import { type Evidence, type HubApp, type SeenWorkloads, weighEvidence } from "./evidence.ts";

export interface Destination {
  /** The entry for a cluster's `argoCd`. */
  readonly entry: ArgoDestination;
  readonly apps: readonly HubApp[];
  /** The cluster that the configuration names for it. */
  readonly mapped: string | null;
}

export interface SeenCluster {
  readonly name: string;
  /** The addresses of its API server. */
  readonly addresses: readonly string[];
  /** null if they can't be listed. */
  readonly workloads: SeenWorkloads | null;
}

export interface Match extends Destination {
  readonly evidence: ReadonlyMap<string, Evidence>;
  /** The clusters that may be meant. */
  readonly fitting: readonly string[];
  /** The one that is meant, if the address and the evidence leave no doubt. */
  readonly found: string | null;
}

export const toHubApps = (clusters: readonly MappedCluster[], hub: string, apps: readonly JsonObject[]): HubApp[] =>
  apps.map((object) => ({ hub, object, cluster: destinationCluster(clusters, hub, object) }));

const argoNamespace = ({ object }: HubApp): string =>
  textAt(object, "status", "controllerNamespace") || textAt(object, "metadata", "namespace");

/** Leaves out `in-cluster`, which needs no entry, and what no entry could name. */
export function listDestinations(apps: readonly HubApp[]): readonly Destination[] {
  const namespaces = new Map(
    [...Map.groupBy(apps, ({ hub }) => hub)].map(([hub, inHub]) => [hub, new Set(inHub.map(argoNamespace))]),
  );
  const addressed = apps.flatMap((app) => {
    const { hub, object } = app;
    const [server, name] = [
      textAt(object, "spec", "destination", "server"),
      textAt(object, "spec", "destination", "name"),
    ];
    const isValid =
      server === "" ? name !== "" : name === "" && /^https?:\/\/\S+$/i.test(server) && URL.canParse(server);
    if (!isValid || destinationCluster([], hub, object) !== null) return [];
    // Two Argo CDs in one hub may give one name to different clusters.
    const namespace = (namespaces.get(hub)?.size ?? 0) > 1 ? { namespace: argoNamespace(app) } : {};
    return [{ app, entry: { hub, ...namespace, ...(name === "" ? { server: normalizeServer(server) } : { name }) } }];
  });
  return [...Map.groupBy(addressed, ({ entry }) => JSON.stringify(entry)).values()].flatMap((group) =>
    group.slice(0, 1).map(({ entry, app }) => ({ entry, apps: group.map((item) => item.app), mapped: app.cluster })),
  );
}

/** `allApps` are those of every hub, with any destination. */
export function matchDestinations(allApps: readonly HubApp[], clusters: readonly SeenCluster[]): readonly Match[] {
  const byName = Map.groupBy(allApps, ({ object }) => textAt(object, "metadata", "name"));
  return listDestinations(allApps).map((destination) => {
    const evidence = new Map(
      clusters.map((cluster) => [cluster.name, weighEvidence(destination.apps, cluster, byName)]),
    );
    const atAddress = clusters
      .filter(({ addresses }) => addresses.some((address) => normalizeServer(address) === destination.entry.server))
      .map(({ name }) => name);
    return { ...destination, evidence, ...chooseCluster(evidence, atAddress) };
  });
}

/** One address can serve several clusters, and two Argo CDs can each have an app of the same name. */
function chooseCluster(
  evidence: ReadonlyMap<string, Evidence>,
  atAddress: readonly string[],
): Pick<Match, "fitting" | "found"> {
  const having = (...kinds: readonly Evidence[]) =>
    [...evidence].flatMap(([name, kind]) => (kinds.includes(kind) ? name : []));
  const running = having("confirms", "suggests");
  const addressed = atAddress.filter((name) => evidence.get(name) !== "contradicts");
  const both = running.filter((name) => addressed.includes(name));
  const fitting = both.length > 0 ? both : [...new Set([...addressed, ...running])];
  const [only = null, other] = fitting;
  const isProved = evidence.get(only ?? "") === "confirms" && having("unread").length === 0;
  const isCertain = other === undefined && (addressed.includes(only ?? "") || isProved);
  return { fitting, found: isCertain ? only : null };
}

export const destinationName = ({ server, name }: ArgoDestination): string => name ?? server ?? "";
