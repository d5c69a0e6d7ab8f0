// Connects to NATS, under the same address rules as every other outside system.
import { lookup } from "node:dns/promises";
import { isIP, isIPv6 } from "node:net";
import { checkServerIdentity, type PeerCertificate } from "node:tls";
import { connect, type NatsConnection } from "@nats-io/transport-node";
import { type BrokerAddress, BrokerFailure } from "../../core/ports/broker.ts";
import { checkIpAddress } from "../https/addresses.ts";

export const deadlineMs = 8_000;

export async function connectTo({ url, token, user, ca, privateAddresses }: BrokerAddress): Promise<NatsConnection> {
  const parsed = URL.parse(url);
  if (parsed === null || !["tls:", "nats:"].includes(parsed.protocol) || parsed.username !== "")
    throw new BrokerFailure("unreachable", "its address is not written as tls://HOST:PORT or nats://HOST:PORT");
  const host = parsed.hostname.replace(/^\[(.*)\]$/, "$1");
  const isTls = parsed.protocol === "tls:";
  const addresses = await allowedAddresses(host, { privateAddresses, onlyPrivate: !isTls });
  const tls = {
    ...(ca === undefined ? {} : { ca }),
    ...(isIP(host) === 0 ? { servername: host } : {}),
    checkServerIdentity: (_dialled: string, certificate: PeerCertificate) => checkServerIdentity(host, certificate),
  };
  const credential = user === undefined ? (token === undefined ? {} : { token }) : { user, pass: token ?? "" };
  return connect({
    // Use only the addresses that were checked, with no second lookup and none that the server suggests.
    servers: addresses.map((address) => `${isIPv6(address) ? `[${address}]` : address}:${parsed.port || 4222}`),
    ignoreClusterUpdates: true,
    reconnect: false,
    name: "countersign",
    timeout: deadlineMs,
    pingInterval: 15_000,
    noAsyncTraces: true,
    // Lets the server keep one user's replies from the others.
    ...(user !== undefined && /^[\w-]+$/.test(user) ? { inboxPrefix: `_INBOX_${user}` } : {}),
    ...(isTls ? { tls } : {}),
    ...credential,
  }).catch((error: unknown) => {
    const reason = error instanceof Error ? error.message : "it closed the connection";
    if (/authori[sz]ation|authentication/i.test(reason))
      throw new BrokerFailure("refused", "it does not accept the credential");
    throw new BrokerFailure(
      "unreachable",
      /'tls'/.test(reason) ? "it does not offer TLS" : `no connection (${reason})`,
    );
  });
}

async function allowedAddresses(
  host: string,
  allowed: Parameters<typeof checkIpAddress>[1],
): Promise<readonly string[]> {
  const found = await lookup(host, { all: true }).catch(() => []);
  if (found.length === 0) throw new BrokerFailure("unreachable", "its name does not resolve");
  const why = found.map(({ address }) => checkIpAddress(address, allowed)).find((problem) => problem !== null);
  if (why !== undefined) throw new BrokerFailure("unreachable", why.replace("with http", "with nats"));
  return found.map(({ address }) => address);
}
