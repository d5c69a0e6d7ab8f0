// Prepares the connections to one database: its address and its passwords.

import {
  type DatabaseAddress,
  type DatabaseEntry,
  isSameDatabase,
  type LoginKind,
  loginKinds,
  parseDatabaseUrl,
} from "../../core/config/databases.ts";
import type { Lookup } from "../../core/secrets/own-secret-places.ts";
import { OwnSecretError, type OwnSecrets } from "../../core/secrets/own-secrets.ts";
import { readCertificates } from "../system/credential-files.ts";
import { openPasswords, type Passwords } from "./passwords.ts";

export interface DatabaseSettings {
  readonly entry: DatabaseEntry;
  /** The variable with the address of the bot's own store. */
  readonly storeUrlEnv: string;
}

/** All that a connection needs. */
export interface Server {
  readonly entry: DatabaseEntry;
  readonly address: DatabaseAddress;
  readonly passwords: ReadonlyMap<LoginKind, Passwords>;
  /** Why it is never asked. */
  readonly withheld?: string;
}

/**
 * Throws, naming the setting, if a variable is not set or a file can't be read. A database that must not be asked does
 * not stop the bot, so that people can approve a fix.
 */
export function prepareServer(
  { entry, storeUrlEnv }: DatabaseSettings,
  lookUp: Lookup,
  ownSecrets: OwnSecrets,
): Server {
  const called = `database ${entry.name}`;
  const address = parseDatabaseUrl(entry.url.replace(/\$\{(\w+)\}(?=\/)/, (_, name: string) => readPort(lookUp(name))));
  if (address === null) throw new Error(`The variable in the url of the ${called} must be set to a port.`);
  const withhold = (why: string): Server => ({
    entry,
    address,
    passwords: new Map(),
    withheld: `The ${called} is not asked: ${why}.`,
  });
  const store = parseStoreUrl(lookUp(storeUrlEnv) ?? "");
  if (store !== null && isSameDatabase(address, store)) return withhold("it is the bot's own store");
  if (entry.caFile !== undefined) readCertificates(entry.caFile, called);
  const context = { called, endpoint: `${entry.serverName ?? address.host}:${address.port}`, lookUp, ownSecrets };
  try {
    const passwords = loginKinds.flatMap((kind) => {
      const login = entry.logins[kind];
      return login === undefined ? [] : [[kind, openPasswords(login, context)] as const];
    });
    return { entry, address, passwords: new Map(passwords) };
  } catch (error) {
    if (error instanceof OwnSecretError) return withhold(error.message);
    throw error;
  }
}

/** Anything but a port could change the rest of the address. */
const readPort = (value = ""): string => (/^\d+$/.test(value) ? value : "0");

function parseStoreUrl(text: string): DatabaseAddress | null {
  const url = URL.parse(text);
  if (url === null) return null;
  return parseDatabaseUrl(
    `postgres://${url.searchParams.get("host") ?? url.hostname}:${url.port || 5432}${url.pathname}`,
  );
}
