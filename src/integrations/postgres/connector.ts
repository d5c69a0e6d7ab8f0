// Opens the connector of one database. The code that connects is loaded at its first use.

import type { Lookup } from "../../core/secrets/own-secret-places.ts";
import { type OwnSecrets, usualOwnSecrets } from "../../core/secrets/own-secrets.ts";
import type { Connector } from "./port.ts";
import { type DatabaseSettings, prepareServer, type Server } from "./server.ts";

interface OpenedConnector extends Pick<Server, "withheld"> {
  readonly connector: Connector;
  /** Ends the running checks. Approved work goes on, since a new configuration must not break it off. */
  readonly close: () => Promise<void>;
}

/** Makes no call. Throws as `prepareServer` does. */
export function openConnector(
  settings: DatabaseSettings,
  lookUp: Lookup,
  ownSecrets: OwnSecrets = usualOwnSecrets,
): OpenedConnector {
  const server = prepareServer(settings, lookUp, ownSecrets);
  const closing = new AbortController();
  const withSession: Connector["withSession"] = async (options, work) =>
    (await import("./connection/with-session.ts")).withSession(server, options, work);
  const check: Connector["check"] = (login) =>
    withSession({ login, withinMs: server.entry.connectTimeoutMs, signal: closing.signal }, async () => null);
  return {
    connector: { entry: server.entry, withSession, check },
    close: async () => closing.abort(),
    ...(server.withheld !== undefined && { withheld: server.withheld }),
  };
}
