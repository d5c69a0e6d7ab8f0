// Names the proxy that the environment sets, and says when a server that failed behind it belongs in NO_PROXY.
import { isIP } from "node:net";
import { errorMessage } from "../../core/text/error-message.ts";
import { checkIpAddress } from "../../integrations/https/addresses.ts";
import { namedProxies, proxyFor } from "../../integrations/https/proxy-variables.ts";
import { urlHost } from "../../integrations/https/tunnel.ts";
import { type Finding, fail, ok } from "./finding.ts";

/** Returns no finding if no proxy is set. */
export function checkProxy(): readonly Finding[] {
  try {
    const proxies = namedProxies().map(({ source, origin }) => `${source} is ${origin}`);
    return proxies.length === 0
      ? []
      : [ok("proxy", `${proxies.join(", and ")}. Hosts in NO_PROXY are called directly.`)];
  } catch (error) {
    return [
      fail("proxy", `${errorMessage(error)}.`, "Correct or unset it. Until then, the calls that it is for fail."),
    ];
  }
}

/** Returns advice for a server that could not be reached, or null if it is called without a proxy. */
export function proxyHint(address: string, mayBePrivate: boolean): string | null {
  // The address's port or path may contain a variable.
  const url = URL.parse(address.replaceAll(/\$\{\w+\}/g, "1"));
  const proxy = url === null ? null : proxyFor(url);
  if (url === null || proxy === null) return null;
  const host = urlHost(url);
  const viaProxy = `It is called through the proxy ${proxy.origin} of ${proxy.source}.`;
  return mayBePrivate || looksInternal(host)
    ? `${viaProxy} It is probably in your own network: add ${host} to NO_PROXY.`
    : `${viaProxy} Let the proxy connect to ${url.host}, or add ${host} to NO_PROXY.`;
}

function looksInternal(host: string): boolean {
  if (isIP(host) !== 0) return checkIpAddress(host, { privateAddresses: false }) !== null;
  return !host.includes(".") || /\.(svc|local|internal)$/.test(host);
}
