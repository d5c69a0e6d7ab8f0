// Matches the destination of an Argo CD application to a configured cluster.

import { type JsonObject, textAt } from "../json/json.ts";

/** How an Argo CD in the cluster `hub` addresses a cluster. It has `server`, `name` or both. */
export interface ArgoDestination {
  readonly hub: string;
  /** The namespace in which that Argo CD runs. Absent: each Argo CD in the hub. */
  readonly namespace?: string;
  readonly server?: string;
  readonly name?: string;
}

export interface MappedCluster {
  readonly name: string;
  readonly argoCd?: readonly ArgoDestination[];
}

/** How Argo CD addresses the cluster that it runs in. */
export const inCluster = { server: "https://kubernetes.default.svc", name: "in-cluster" } as const;

/** Ignores the letter case of the host, a default port and slashes at the end. A gateway tells clusters apart by the path. */
export function normalizeServer(server: string): string {
  const url = URL.parse(server);
  return url === null ? server : `${url.protocol}//${url.host}${url.pathname.replace(/\/+$/, "")}${url.search}`;
}

/** Where the app's Argo CD runs, with its projects and settings. The app may be in another namespace. */
export const controllerNamespace = (app: JsonObject): string =>
  textAt(app, "status", "controllerNamespace") || textAt(app, "metadata", "namespace");

/** The cluster that an Application in `hub` deploys to. Returns null if no cluster has its destination. */
export function destinationCluster(clusters: readonly MappedCluster[], hub: string, app: JsonObject): string | null {
  const [server, name] = [textAt(app, "spec", "destination", "server"), textAt(app, "spec", "destination", "name")];
  if (server === inCluster.server || name === inCluster.name) return hub;
  const namespace = controllerNamespace(app);
  // Argo CD rejects an application that has both.
  if ((server === "") === (name === "")) return null;
  const matches = (entry: ArgoDestination): boolean =>
    entry.hub === hub &&
    (entry.namespace ?? namespace) === namespace &&
    (entry.name === name || (entry.server !== undefined && normalizeServer(entry.server) === normalizeServer(server)));
  return clusters.find(({ argoCd }) => argoCd?.some(matches))?.name ?? null;
}
