// Parses where a connection goes: a host, an address, a URL or an object, with an optional port and protocol.
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { canonicalIp } from "../../../kubernetes/network/ip.ts";

export type Place =
  /** A name that a pod would look up. An absolute one ends in a dot. */
  | { readonly kind: "host"; readonly host: string }
  | { readonly kind: "address"; readonly address: string }
  /** `[NAMESPACE/][KIND/]NAME`, split at its slashes. */
  | { readonly kind: "object"; readonly path: readonly string[] };

export interface WantedPort {
  /** A number or a name; null if none was given. */
  readonly port: number | string | null;
  readonly protocol: string | null;
}

export interface Destination extends WantedPort {
  readonly cluster: string | null;
  readonly place: Place;
}

const schemePorts: ReadonlyMap<string, number> = new Map(
  Object.entries({
    http: 80,
    https: 443,
    ws: 80,
    wss: 443,
    postgres: 5432,
    postgresql: 5432,
    mysql: 3306,
    redis: 6379,
    rediss: 6379,
    mongodb: 27017,
    amqp: 5672,
    amqps: 5671,
    nats: 4222,
  }),
);

const maxLength = 2_000;
const label = "[a-z0-9_](?:[a-z0-9_-]{0,61}[a-z0-9])?";
const hostPattern = new RegExp(`^(?=.{1,254}$)${label}(?:\\.${label})*\\.?$`);
const objectName = /^[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?$/;
const protocols = /^(?:tcp|udp|sctp)$/;

/** Removes a URL's user, password, path and query, any of which may be secret. A password may hold `@` and `/`. */
export function withoutCredentials(text: string): string {
  const [, scheme = "", rest = ""] = /^([^/@]*:\/\/)?(.*)$/s.exec(text) ?? [];
  // In `host/a@b` and `host:80/a@b`, the `@` belongs to the path.
  const isInPath = scheme !== "" && /^[^:@/?#]*(?::\d{1,5})?[/?#]/.test(rest);
  const address = isInPath ? rest : rest.slice(rest.lastIndexOf("@") + 1);
  return scheme + address.replace(scheme === "" ? /[?#].*/s : /[/?#;].*/s, "");
}

export function readDestination(typed: string): Destination | Refusal {
  if (typed.length > maxLength) return refuseText(`TO has more than ${maxLength} characters.`);
  // A link that was copied from Slack's export still has its markup.
  const text = withoutCredentials(typed.replace(/^[`<(]+/, "").replace(/\|[^|@]*>/, ""))
    .replace(/(?<![`>),;!])[`>),;!]+$/, "")
    .toLowerCase();
  const [, scheme, authority = ""] = /^(?:jdbc:)?([a-z][a-z0-9+.-]*):\/\/(.*)$/s.exec(text) ?? [];
  if (scheme === undefined) return readWithoutScheme(text);
  if (authority.includes(",")) return refuseText("That URL names several hosts. Ask about one at a time.");
  const found = readPlaceAndPort(authority, protocols.test(scheme) ? scheme : "tcp");
  if (isRefusal(found)) return found;
  return { ...found, port: found.port ?? schemePorts.get(scheme.replace(/\+(?!srv).*/, "")) ?? null };
}

/** A colon ends a cluster's name unless a port follows it: `production:shop/db`, `production:db:5432`, but `db:dns/udp`. */
function readWithoutScheme(text: string): Destination | Refusal {
  const [, head = text, protocol = null] = /^(.*:[^/]*)\/(tcp|udp|sctp)$/.exec(text) ?? [];
  // What follows a port's number is a path, as in `db:5432/orders`.
  const whole = head.replace(/(?<=:\d{1,5})\/.*$/, "");
  const [, cluster = null, rest = whole] =
    canonicalIp(whole) === null ? (/^([\w.-]+):([^:]*[a-z.][^:]*:[^:]+|[^:]*[/.][^:]+|\[.*)$/.exec(whole) ?? []) : [];
  const found = readPlaceAndPort(rest, protocol);
  return isRefusal(found) ? found : { ...found, cluster };
}

function readPlaceAndPort(text: string, protocol: string | null): Destination | Refusal {
  const split = canonicalIp(text) === null ? /^(\[[^\]]*\]|[^:]*):([^:]*?)\.?$/.exec(text) : null;
  const place = readPlace(split?.[1] ?? text);
  if (isRefusal(place)) return place;
  const port = split === null ? null : readPort(split[2] ?? "");
  return isRefusal(port) ? port : { cluster: null, place, port, protocol: protocol?.toUpperCase() ?? null };
}

function readPlace(text: string): Place | Refusal {
  const address = canonicalIp(text === "localhost" ? "127.0.0.1" : text.replace(/^\[(.*)\]$/, "$1"));
  if (address !== null) return { kind: "address", address };
  if (/^[\d.]+(?:\/\d+)?$|:.*:/.test(text)) return refuseText(`“${text}” is not one IPv4 or IPv6 address.`);
  if (hostPattern.test(text)) return { kind: "host", host: text };
  const path = text.split("/");
  if ([2, 3].includes(path.length) && path.every((part) => objectName.test(part))) return { kind: "object", path };
  return refuseText(`“${text}” is not a Service, a workload, an address or a URL.`);
}

function readPort(text: string): number | string | Refusal {
  if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= 65_535) return Number(text);
  if (/[a-z]/.test(text) && /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/.test(text)) return text;
  return refuseText(`The port must be a name or a number from 1 to 65535, not “${text}”.`);
}

const refuseText = (message: string): Refusal =>
  refuse("bad-argument", message, "Write TO as NAME, NAME.NAMESPACE or an address, then :PORT or :PORT/udp.");

/** Returns the text that reads back as this destination. */
export function formatDestination({ place, port, protocol }: Omit<Destination, "cluster">): string {
  const suffix =
    port === null ? "" : `:${port}${protocol === null || protocol === "TCP" ? "" : `/${protocol.toLowerCase()}`}`;
  if (place.kind === "address") return `${place.address.includes(":") ? `[${place.address}]` : place.address}${suffix}`;
  return `${place.kind === "host" ? place.host : place.path.join("/")}${suffix}`;
}
