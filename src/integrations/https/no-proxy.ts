// Matches a host against NO_PROXY, as Go and therefore kubectl do.
// Source: golang.org/x/net/http/httpproxy.
import { BlockList, isIP } from "node:net";

/** `host` is in lower case and without brackets. No name is resolved, so a range matches only an address. */
export function bypassesProxy(host: string, port: number, noProxy: string): boolean {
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
  list.addSubnet(network, Number(bits), familyOf(network));
  return list.check(host, familyOf(host));
}

const familyOf = (address: string): "ipv4" | "ipv6" => (isIP(address) === 4 ? "ipv4" : "ipv6");
