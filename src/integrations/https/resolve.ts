// Resolves the host of a configured URL and checks it against the address rules, for direct calls and behind a proxy.
import dns, { type LookupAddress, type LookupOptions } from "node:dns";
import { isIP, type LookupFunction } from "node:net";
import { type AddressRules, checkIpAddress } from "./addresses.ts";
import { urlHost } from "./tunnel.ts";

export class AddressRefused extends Error {
  override readonly name = "AddressRefused";
}

/** Every address of the name must be allowed, because any of them may be used. */
export function guardedLookup(rules: AddressRules): LookupFunction {
  return (hostname: string, options: LookupOptions, done) => {
    dns.lookup(hostname, { ...options, all: true }, (error: Error | null, found: LookupAddress[]) => {
      const why =
        error === null
          ? found.map((entry) => checkIpAddress(entry.address, rules)).find((entry) => entry !== null)
          : null;
      if (why !== undefined && why !== null) return done(new AddressRefused(why), "", 0);
      const [first] = found ?? [];
      if (error !== null || first === undefined) return done(error ?? new Error("nothing found"), "", 0);
      if (options.all === true) done(null, found);
      else done(null, first.address, first.family);
    });
  };
}

/** A resolver that can't reach the outside may stay silent for longer than a whole call may take. */
const lookupTimeoutMs = 2_000;

/**
 * Returns the target that a proxy is asked to connect to. Throws `AddressRefused`. The proxy resolves a name again and
 * may get another address. With https that is harmless, because the certificate must match the name, and proxies filter
 * by name. Plain http has no such proof, so the proxy gets the checked address.
 */
export async function resolveTunnelTarget(url: URL, rules: AddressRules, signal: AbortSignal): Promise<string> {
  const host = urlHost(url);
  if (isIP(host) !== 0) return host;
  const isSecure = url.protocol === "https:";
  const proxyMayResolve = isSecure && rules.privateAddresses;
  const address = await resolveHost(
    host,
    rules,
    proxyMayResolve ? AbortSignal.any([signal, AbortSignal.timeout(lookupTimeoutMs)]) : signal,
  );
  if (address !== null) return isSecure ? host : address;
  if (proxyMayResolve) return host;
  const needs = isSecure ? "allowPrivateNetwork" : "https";
  throw new AddressRefused(`the bot can't resolve its name, and leaves that to the proxy only with ${needs}`);
}

function resolveHost(host: string, rules: AddressRules, signal: AbortSignal): Promise<string | null> {
  return new Promise((resolve, reject) => {
    const giveUp = (): void => resolve(null);
    signal.addEventListener("abort", giveUp, { once: true });
    guardedLookup(rules)(host, {}, (error, address) => {
      signal.removeEventListener("abort", giveUp);
      if (error instanceof AddressRefused) reject(error);
      else resolve(error === null ? String(address) : null);
    });
  });
}
