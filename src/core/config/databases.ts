// The databases that people reach through the bot, as the approved configuration names them.

/** Their outside system, to rules and records. */
export const databaseSystem = "postgres";

/** A database's name in plans and records. */
export const databaseKey = (name: string): string => `${databaseSystem}/${name}`;

export const loginKinds = ["monitor", "read", "write"] as const;
export type LoginKind = (typeof loginKinds)[number];

export interface DatabaseEntry {
  readonly name: string;
  /** As written. It holds no secret, and is part of what is approved. */
  readonly url: string;
  readonly environment: string;
  readonly workloads: readonly NamespacedName[];
  /** A row of `backups`, or an object that makes its backups. */
  readonly backups?: NamespacedName;
  /** False only for an address on this machine. */
  readonly tls: boolean;
  readonly caFile?: string;
  /** The name that the certificate must have, if it is not the host's. */
  readonly serverName?: string;
  /** Absent: the database's own. */
  readonly timeZone?: string;
  /** The role as which DDL runs. */
  readonly owner?: string;
  /** A request may run its DO blocks as `owner`. */
  readonly allowAsOwner?: boolean;
  /** The names that SQL may SET, in any case. */
  readonly settings?: readonly string[];
  /** Columns that no login may read. Read it with `listHiddenColumns`. */
  readonly hiddenColumns?: readonly string[];
  /** In these, no value is a secret for its row's key alone. Read it with `listTablesWithoutSecrets`. */
  readonly tablesWithoutSecrets?: readonly string[];
  readonly connectTimeoutMs: number;
  /** Absent if the rows before and after a write are not saved. */
  readonly undo?: { readonly keepForMs: number };
  readonly logins: Readonly<Partial<Record<LoginKind, DatabaseLogin>>>;
  readonly limits: {
    readonly read: StatementLimits & { readonly maxBytes: number };
    readonly write: StatementLimits & { readonly lockTimeoutMs: number };
    /** Read it with `longLimits`. */
    readonly long?: Partial<StatementLimits> & { readonly maxLagMs?: number };
  };
}

export interface NamespacedName {
  readonly cluster: string;
  readonly namespace: string;
  readonly name: string;
}

interface StatementLimits {
  /** For a request that names no time limit. */
  readonly timeoutMs: number;
  readonly maxTimeoutMs: number;
  /** The most rows that a read returns, or that a write may be approved for. */
  readonly maxRows: number;
}

/** It has one source of its password, or none if a sidecar signs in. */
export interface DatabaseLogin {
  readonly user: string;
  readonly passwordEnv?: string;
  readonly passwordFile?: string;
  readonly auth?: {
    readonly aws?: { readonly region: string; readonly roleArn?: string };
    readonly google?: object;
    readonly azure?: object;
  };
}

export interface DatabaseAddress {
  /** In lower case, and without the brackets of an IPv6 address. */
  readonly host: string;
  /** Digits, or `${NAME}` of an environment variable. */
  readonly port: string;
  readonly database: string;
}

const urlSyntax = /^postgres(?:ql)?:\/\/(?:\[([\da-f:.]+)\]|([\w.-]+))(?::(\d{1,5}|\$\{\w+\}))?\/([^\s/?#@]+)$/i;

/** Returns null unless the text is `postgres://HOST[:PORT]/DATABASE`. */
export function parseDatabaseUrl(url: string): DatabaseAddress | null {
  const [, ipv6, host = ipv6, port = "5432", path = ""] = urlSyntax.exec(url) ?? [];
  if (host === undefined || Number(port) === 0 || Number(port) > 65_535) return null;
  try {
    const database = decodeURIComponent(path);
    return /\p{C}/u.test(database) ? null : { host: host.toLowerCase(), port, database };
  } catch {
    return null;
  }
}

export const isLoopback = (host: string): boolean => /^(localhost|::1|127(\.\d{1,3}){3})$/.test(host);

/** Other names of one server are not recognised. */
export function isSameDatabase(a: DatabaseAddress, b: DatabaseAddress): boolean {
  const machine = ({ host }: DatabaseAddress) => (isLoopback(host) ? "localhost" : host.replace(/\.$/, ""));
  return machine(a) === machine(b) && Number(a.port) === Number(b.port) && a.database === b.database;
}
