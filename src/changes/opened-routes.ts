// Compares what an Ingress or a route leads to before and after a change.

import type { KubeObject } from "../core/kube/kube.ts";
import { covers, formatEntry, listRouteEntries, type RouteEntry } from "../kubernetes/relations/route-entries.ts";

/** The kinds whose paths and backends the bot can read. */
const routeKinds = ["Ingress", "HTTPRoute", "VirtualService"];

export interface OpenedRoute {
  /** Empty for every host. */
  readonly host: string;
  /** The host and the path. */
  readonly address: string;
  /** The address was open already, and leads to this Service instead. */
  readonly service?: string;
}

export function listOpenedRoutes(before: KubeObject, after: KubeObject): readonly OpenedRoute[] {
  if (!routeKinds.includes(String(after.kind))) return [];

  const known = listRouteEntries(before);
  const entries = listRouteEntries(after);
  // The requests of a rule that goes are taken by a wider one.
  const inherited = known.flatMap((old) =>
    findServing(entries, old).map(({ service, port }) => ({ ...old, service, port })),
  );

  return [...entries, ...inherited].flatMap((entry): readonly OpenedRoute[] => {
    const route = { host: entry.host, address: formatEntry(entry) };
    const serving = findServing(known, entry);
    if (serving.length === 0) return [route];

    const isSame = serving.some(({ service, port }) => service === entry.service && port === entry.port);
    return isSame || entry.service === null ? [] : [{ ...route, service: entry.service }];
  });
}

/** The entries that took its requests: of those that cover all of them, the narrowest. */
function findServing(known: readonly RouteEntry[], entry: RouteEntry): readonly RouteEntry[] {
  const covering = known.filter((old) => covers(old, entry) && (old.isPrefix || !entry.isPrefix));
  const ofHost = covering.filter(({ host }) => host === entry.host);
  const candidates = ofHost.length > 0 ? ofHost : covering;

  const longest = Math.max(...candidates.map(({ path }) => path.length));
  return candidates.filter(({ path }) => path.length === longest);
}

export const routesOnlyToServices = (route: KubeObject): boolean =>
  listRouteEntries(route).every(({ service }) => service !== null);
