// Extracts the host names from an ingress, a gateway or a route.
import { isJsonObject, type Json, type JsonObject } from "../../core/json/json.ts";

/** Paths below `spec`. Names of backend services are in other fields, and are not hosts. */
const hostFields = [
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
].map((path) => path.split("."));

/** Returns "every host", a comma-separated list, or "" if the object names no host. */
export function formatHosts(object: JsonObject | null): string {
  const hosts = [...new Set(hostFields.flatMap((path) => textsAt(object?.spec ?? null, path)).flatMap(parseHosts))];
  return hosts.includes("*") ? "every host" : hosts.join(", ");
}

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
