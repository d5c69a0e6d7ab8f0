// Says what a change of an Ingress, a gateway or a route opens that was not open before.

import type { V1Ingress } from "@kubernetes/client-node";
import { listOpenedRoutes } from "../../changes/opened-routes.ts";
import { at, type Kube } from "../../core/kube/fields.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { formatList } from "../../core/text/format-list.ts";
import { formatHosts, listHosts } from "./hosts.ts";

const maxListed = 5;

/** One that names no host answers for any. */
function listOpenHosts(route: Kube<V1Ingress> | null): readonly string[] {
  if (route === null) return [];

  const hosts = listHosts(route);
  return hosts.length === 0 || at(route, "spec", "defaultBackend") !== undefined ? ["*"] : hosts;
}

/** Follows the object's name. null if no host, path or backend is new. */
export function describeOpening({ before, after }: PreviewedChange): string | null {
  const known = listOpenHosts(before);
  const hosts = known.includes("*") ? [] : listOpenHosts(after).filter((host) => !known.includes(host));
  if (before === null || after === null || hosts.includes("*")) return `opens ${formatHosts(hosts)} to the outside`;

  const routes = listOpenedRoutes(before, after).filter(({ host }) => !hosts.includes(host));
  const opened = new Set([...hosts, ...routes.flatMap(({ address, service }) => (service ? [] : address))]);
  const moved = new Set(routes.flatMap(({ address, service }) => (service ? `${address} to Service ${service}` : [])));

  const parts: string[] = [];
  if (opened.size > 0) parts.push(`opens ${[...opened].join(", ")} to the outside`);
  if (moved.size > 0) parts.push(`routes ${formatList([...moved], maxListed)}`);
  return parts.length === 0 ? null : parts.join(", and ");
}

/** Follows the object's name, where `describeOpening` finds nothing. */
export function describeRerouting({ after }: PreviewedChange): string {
  return `changes how requests for ${formatHosts(listOpenHosts(after))} are handled`;
}
