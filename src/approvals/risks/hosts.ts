// Extracts the host names from an ingress, a gateway or a route.

import type { V1IngressSpec } from "@kubernetes/client-node";
import type { Json } from "../../core/json/json.ts";
import { type Field, isJsonObject, type Kube } from "../../core/kube/fields.ts";
import type { CustomResource } from "../../core/kube/shapes.ts";

/** Where the Gateway API, OpenShift, Istio, Contour, Traefik and others name hosts. */
interface RouteSpec {
  readonly host: string;
  readonly hosts: readonly string[];
  readonly hostname: string;
  readonly hostnames: readonly string[];
  readonly virtualhost: { readonly fqdn: string };
  readonly servers: readonly { readonly hosts: readonly string[] }[];
  readonly listeners: readonly { readonly hostname: string }[];
  readonly endpoints: readonly { readonly dnsName: string }[];
  readonly routes: readonly { readonly match: string }[];
}

type Item<T> = T extends readonly (infer I)[] ? I : T;

/** One or two fields, without the indexes of lists. */
type DottedPath<T> = T extends unknown
  ? { [F in keyof T & string]: F | `${F}.${Field<Item<T[F]>>}` }[keyof T & string]
  : never;

/** Paths below `spec`. Names of backend services are in other fields, and are not hosts. */
const hostFields: readonly DottedPath<V1IngressSpec | RouteSpec>[] = [
  "host",
  "hosts",
  "hostname",
  "hostnames",
  "virtualhost.fqdn",
  "tls.hosts",
  "rules.host",
  "servers.hosts",
  "listeners.hostname",
  "endpoints.dnsName",
  "routes.match",
];

/** `*` stands for every host. */
export function listHosts(object: Kube<CustomResource> | null): readonly string[] {
  const texts = hostFields.flatMap((path) => textsAt(object?.spec ?? null, path.split(".")));
  return [...new Set(texts.flatMap(parseHosts))];
}

export const formatHosts = (hosts: readonly string[]): string =>
  hosts.includes("*") ? "every host" : hosts.join(", ");

/** Descends into every list along the path. */
function textsAt(value: Json, [field, ...others]: readonly string[]): readonly string[] {
  if (Array.isArray(value))
    return value.flatMap((item: Json) => textsAt(item, field === undefined ? [] : [field, ...others]));
  if (field === undefined) return typeof value === "string" && value !== "" ? [value] : [];
  return isJsonObject(value) && Object.hasOwn(value, field) ? textsAt(value[field] ?? null, others) : [];
}

/** Traefik puts hosts inside a rule, and Istio after a namespace prefix. */
function parseHosts(text: string): readonly string[] {
  const rules = [...text.matchAll(/\bHost(?:SNI|Regexp|SNIRegexp)?\(([^)]*)\)/g)];
  if (rules.length > 0)
    return rules.flatMap(([, list = ""]) => [...list.matchAll(/[`"']([^`"']+)[`"']/g)].map(([, host = ""]) => host));
  return /[(\s]/.test(text) ? [] : [text.slice(text.indexOf("/") + 1)];
}
