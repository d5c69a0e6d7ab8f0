// Compares IPv4 and IPv6 addresses with each other and with CIDR ranges.
import { BlockList, isIP, SocketAddress } from "node:net";

const family = (address: string) => (isIP(address) === 6 ? "ipv6" : "ipv4");

/** Returns the spelling that Kubernetes stores, or null if the text is no address. */
export function canonicalIp(text: string): string | null {
  if (isIP(text) === 0 || text.includes("%")) return null;
  return new SocketAddress({ address: text, family: family(text) }).address.replace(/^::ffff:(?=.*\.)/, "");
}

export const isSameFamily = (address: string, other: string): boolean => isIP(address) === isIP(other);

/** An address is in no range of the other family. `BlockList` alone would find IPv4 addresses in `::/0`. */
export function isInCidr(address: string, cidr: string): boolean {
  const [network = "", bits = ""] = cidr.split("/");
  const isValid = isIP(network) !== 0 && /^\d+$/.test(bits) && Number(bits) <= addressBits(network);
  if (!isValid || !isSameFamily(address, network)) return false;
  const range = new BlockList();
  range.addSubnet(network, Number(bits), family(network));
  return range.check(address, family(address));
}

const addressBits = (address: string): number => (isIP(address) === 6 ? 128 : 32);

/** Returns the range that holds only this address. */
export const singleAddressCidr = (address: string): string => `${address}/${addressBits(address)}`;

export const isLoopback = (address: string): boolean => address === "::1" || isInCidr(address, "127.0.0.0/8");
