// Checks which IP addresses the bot may connect to for a configured URL.
// Source: RFC 6890, the special-purpose registries of IANA.
import { BlockList, isIPv6 } from "node:net";

/** Metadata services, broadcast addresses and the like are always blocked, whatever the configuration says. */
const alwaysBlocked = buildBlockList(
  ["0.0.0.0/8", "169.254.0.0/16", "192.0.0.0/24", "224.0.0.0/4", "240.0.0.0/4"],
  ["::/128", "fe80::/10", "ff00::/8", "fd00:ec2::254/128", "64:ff9b::/96", "64:ff9b:1::/48", "2002::/16", "2001::/32"],
);

const privateRanges = buildBlockList(
  ["10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "198.18.0.0/15"],
  ["::1/128", "fc00::/7"],
);

/** Reserved for documentation; no host has them. */
const documentationRanges = buildBlockList(
  ["192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24"],
  ["100::/64", "2001:db8::/32"],
);

export interface AddressRules {
  /** Whether the host may be in a private network. */
  readonly privateAddresses: boolean;
  /** Whether the host must be in a private network, because the traffic has no TLS. */
  readonly onlyPrivate?: boolean;
}

/** Returns why connecting to an address is forbidden, or null. An IPv4 address in IPv6 notation is checked as IPv4. */
export function checkIpAddress(
  address: string,
  { privateAddresses, onlyPrivate = false }: AddressRules,
): string | null {
  const family = isIPv6(address) ? "ipv6" : "ipv4";
  if (alwaysBlocked.check(address, family) || documentationRanges.check(address, family))
    return "its name resolves to an address that the bot never calls";
  const isPrivate = privateRanges.check(address, family);
  if (!privateAddresses && isPrivate)
    return "its name resolves to a private network address, which needs allowPrivateNetwork";
  return onlyPrivate && !isPrivate ? "its address begins with http, which is for private networks only" : null;
}

function buildBlockList(ipv4Subnets: readonly string[], ipv6Subnets: readonly string[]): BlockList {
  const list = new BlockList();
  const add = (subnet: string, family: "ipv4" | "ipv6"): void => {
    const [net = "", bits = ""] = subnet.split("/");
    list.addSubnet(net, Number(bits), family);
  };
  for (const subnet of ipv4Subnets) add(subnet, "ipv4");
  for (const subnet of ipv6Subnets) add(subnet, "ipv6");
  return list;
}
