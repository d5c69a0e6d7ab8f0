// Turns a configured address into what a server listens on.

/** Without a host, Node listens on `::` for both families, and on `0.0.0.0` where the machine has no IPv6. */
export function listenHost(host: string): string | undefined {
  return host === "::" ? undefined : host;
}
