// Decides by HTTPS_PROXY, HTTP_PROXY and NO_PROXY which proxy a URL goes through.
// The variables are read for each connection, because the CLI may load them from a file after this module.
import { BlockList, isIP } from "node:net";
import { type HttpProxy, isSecure, ProxyError, urlHost, urlPort } from "./tunnel.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

/** Null for a direct connection. Throws `ProxyError` if the variable that applies holds no usable address. */
export function proxyFor(address: URL | string, env: Environment = process.env): HttpProxy | null {
  const url = new URL(address);
  const variable = readProxyVariable(env, isSecure(url) ? "HTTPS_PROXY" : "HTTP_PROXY");
  if (variable === null || bypassesProxy(urlHost(url), urlPort(url), readProxyVariable(env, "NO_PROXY")?.value ?? ""))
    return null;
  return parseProxy(variable.value, variable.name);
}

/** The proxies that the environment names, whatever NO_PROXY says. Throws as `proxyFor` does. */
export function namedProxies(env: Environment = process.env): readonly HttpProxy[] {
  const variables = ["HTTPS_PROXY", "HTTP_PROXY"].flatMap((name) => readProxyVariable(env, name) ?? []);
  return variables.map(({ name, value }) => parseProxy(value, name));
}

/** Reads `[http[s]://][USER:PASSWORD@]HOST[:PORT]`. Throws `ProxyError`, which names `source` and not the text. */
export function parseProxy(text: string, source: string): HttpProxy {
  const url = URL.parse(text.includes("://") ? text : `http://${text}`);
  // With a slash in the password, the user and the password's start would be read as host and port, and be shown.
  if (url === null || !/^https?:$/.test(url.protocol) || `${url.pathname}${url.search}${url.hash}`.includes("@"))
    throw new ProxyError(`${source} is not the address of an HTTP proxy, such as http://proxy.example.com:3128`);
  const credential = Buffer.concat([percentDecode(url.username), Buffer.from(":"), percentDecode(url.password)]);
  const authorization = credential.length === 1 ? null : `Basic ${credential.toString("base64")}`;
  return { origin: url.origin, source, authorization };
}

/** Upper case wins, and an empty variable counts as not set. */
function readProxyVariable(env: Environment, upper: string): { readonly name: string; readonly value: string } | null {
  const found = [upper, upper.toLowerCase()].map((name) => ({ name, value: env[name]?.trim() ?? "" }));
  return found.find(({ value }) => value !== "") ?? null;
}

/** Unlike `decodeURIComponent`, it keeps a percent sign that starts no escape. */
function percentDecode(text: string): Buffer {
  const bytes = text.replaceAll(/%([0-9a-f]{2})/gi, (_all, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  return Buffer.from(bytes, "latin1");
}

/**
 * Matches a host against NO_PROXY, as Go and therefore kubectl do. Source: golang.org/x/net/http/httpproxy. `host` is
 * in lower case and without brackets. No name is resolved, so a range matches only an address.
 */
function bypassesProxy(host: string, port: number, noProxy: string): boolean {
  if (host === "localhost" || isInRange(host, "127.0.0.0/8") || isInRange(host, "::1/128")) return true;
  return noProxy.split(",").some((entry) => matches(entry.trim().toLowerCase(), host, port));
}

function matches(entry: string, host: string, port: number): boolean {
  if (entry === "*") return true;
  if (entry.includes("/")) return isInRange(host, entry);
  const [, bracketed, plain, onlyPort] = /^(?:\[(.+)\]|([^:]+)):(\d*)$/.exec(entry) ?? [];
  const name = bracketed ?? plain ?? entry;
  if (name === "" || (onlyPort && Number(onlyPort) !== port)) return false;
  if (isIP(name) !== 0) return isInRange(host, `${name}/${isIP(name) === 4 ? 32 : 128}`);
  if (isIP(host) !== 0) return false;
  const domain = name.replace(/^\*\./, ".");
  return domain.startsWith(".") ? host.endsWith(domain) : host === domain || host.endsWith(`.${domain}`);
}

function isInRange(host: string, range: string): boolean {
  const [, network = "", bits = ""] = /^(.+)\/(\d{1,3})$/.exec(range) ?? [];
  if (isIP(host) === 0 || isIP(network) === 0 || Number(bits) > (isIP(network) === 4 ? 32 : 128)) return false;
  // BlockList finds IPv4 addresses in an IPv6 range such as ::/0, and Go does not.
  if (isIP(host) === 4 && isIP(network) === 6) return false;
  const list = new BlockList();
  list.addSubnet(network, Number(bits), ipFamily(network));
  return list.check(host, ipFamily(host));
}

const ipFamily = (address: string): "ipv4" | "ipv6" => (isIP(address) === 4 ? "ipv4" : "ipv6");
