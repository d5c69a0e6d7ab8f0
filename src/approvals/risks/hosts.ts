// The hosts that a way into the cluster answers for, as gateways and their routes write them.
import { isJsonObject, type Json, type JsonObject } from "../../core/json/json.ts";

/** Below `spec`. Names of services behind the way in stand elsewhere and are no hosts of it. */
const places = [
  ...["host", "hosts", "hostname", "hostnames", "virtualhost.fqdn", "tls.hosts"],
  ...["rules.host", "servers.hosts", "listeners.hostname", "endpoints.dnsName", "routes.match"],
].map((path) => path.split("."));

/** "every host", names with commas between them, or "" where it names none. */
export function hostsOf(object: JsonObject | null): string {
  const hosts = [...new Set(places.flatMap((path) => textsAt(object?.spec ?? null, path)).flatMap(named))];
  return hosts.includes("*") ? "every host" : hosts.join(", ");
}

/** Lists on the way are gone through. */
function textsAt(value: Json, [field, ...others]: readonly string[]): readonly string[] {
  if (Array.isArray(value))
    return value.flatMap((item: Json) => textsAt(item, field === undefined ? [] : [field, ...others]));
  if (field === undefined) return typeof value === "string" && value !== "" ? [value] : [];
  return isJsonObject(value) && Object.hasOwn(value, field) ? textsAt(value[field] ?? null, others) : [];
}

/** Traefik names them within a rule, Istio after the namespace that they are for. */
function named(text: string): readonly string[] {
  const rules = [...text.matchAll(/\bHost(?:SNI|Regexp|SNIRegexp)?\(([^)]*)\)/g)];
  if (rules.length > 0)
    return rules.flatMap(([, list = ""]) => [...list.matchAll(/[`"']([^`"']+)[`"']/g)].map(([, host = ""]) => host));
  return /[(\s]/.test(text) ? [] : [text.slice(text.indexOf("/") + 1)];
}
