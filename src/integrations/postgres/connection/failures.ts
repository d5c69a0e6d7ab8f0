// Says at which step a connection failed, in the bot's own words.

import { adminPart, type Hint } from "../../../core/hint.ts";
import type { ConnectFailure, ConnectStep } from "../../../core/ports/databases.ts";
import { refuseStating } from "../../../core/refusal.ts";

const checkUrl = adminPart("check its url in the configuration.");
const tryAgain = "Try again in a moment.";

/** Each message follows “Database NAME”. */
const causes = {
  "no-login": ["settings", "has no login for this", adminPart("add it under “logins” in the configuration.")],
  withheld: ["settings", "is not asked, because of its settings", adminPart("countersign doctor says why.")],
  "blocked-address": ["settings", "has an address that the bot never calls", checkUrl],
  busy: ["busy", "was not asked: the bot's connections to it are all in use", tryAgain],
  aborted: ["busy", "was not asked: the bot broke off", tryAgain],
  "unknown-name": ["name", "is unreachable: its host name does not resolve", "Check its url, and DNS."],
  refused: ["connection", "is unreachable: its host refuses the connection", "Check that it runs, and on this port."],
  unreachable: ["connection", "is unreachable: the connection fails", "Check its host, firewalls and NetworkPolicies."],
  "no-tls": ["tls", "does not offer TLS", adminPart("set ssl = on, or client_tls_sslmode in PgBouncer.")],
  "no-ca-file": ["tls", "was not asked: its caFile cannot be read", adminPart("check that file.")],
  untrusted: ["tls", "has a certificate that the bot does not trust", adminPart("name its CA in caFile.")],
  expired: [
    "tls",
    "has a certificate that has expired, or is not valid yet",
    adminPart("renew it, and check the clocks."),
  ],
  "other-name": ["tls", "has a certificate for another name", adminPart("use that name in url, or set serverName.")],
  handshake: ["tls", "did not finish the TLS handshake", "Check the server's log."],
  starting: ["starting", "is starting, recovering or shutting down", tryAgain],
  hba: ["access", "has no rule in pg_hba.conf that lets the bot in", adminPart("add one for the bot's address.")],
  "no-access": ["access", "does not let this login connect", adminPart("check that its role has LOGIN and CONNECT.")],
  "no-password": ["password", "was sent no password", adminPart("check where the login gets its password.")],
  password: [
    "password",
    "does not accept the login's user or password",
    adminPart("check that its role exists, and has this password."),
  ],
  "no-database": ["database", "does not exist on its server", checkUrl],
  full: ["too-many-clients", "has too many clients, and takes no further one", "Close idle connections, or add slots."],
  "pooler-full": ["too-many-clients", "has too many clients at its pooler", "Check PgBouncer's max_client_conn."],
  "pooler-waits": ["pooler", "has no free connection in its pooler", "Check PgBouncer's SHOW POOLS."],
  "pooler-alone": ["pooler", "is unreachable for its pooler", "Check the server, and PgBouncer's log."],
  pooler: ["pooler", "is behind a pooler that refuses the connection", "Check PgBouncer's log."],
  silent: [
    "answer",
    "takes the connection, and does not answer",
    "Check the load of its host, and proxies on the way.",
  ],
  "no-statement": [
    "answer",
    "accepts the login, and runs no statement in time",
    "Behind a pooler, its pool is full or its server is down.",
  ],
  closed: ["answer", "closes the connection, or does not answer as PostgreSQL does", "Check its url, and its log."],
  rejected: ["answer", "refuses the connection", "Check the server's log."],
  backslashes: ["answer", "reads backslashes in the old way", adminPart("set standard_conforming_strings = on.")],
  "own-store": ["own-store", "is the store of a Countersign bot, so the bot refuses it", checkUrl],
} as const satisfies Record<string, readonly [ConnectStep, message: string, hint: Hint]>;

export type Cause = keyof typeof causes;

export class ConnectError extends Error {
  override readonly name = "ConnectError";
  readonly reason: Cause;
  /** The bot's own words, or a code. */
  readonly detail: string | undefined;

  constructor(reason: Cause, detail?: string) {
    super(reason);
    this.reason = reason;
    this.detail = detail;
  }
}

const unanswered: readonly ConnectStep[] = ["name", "connection", "starting", "pooler", "answer"];

export function toFailure(database: string, { reason, detail }: ConnectError): ConnectFailure {
  const [step, message, hint] = causes[reason];
  const code = step === "busy" ? "busy" : unanswered.includes(step) ? "target-unreachable" : "target-refuses";
  return {
    ...refuseStating(code, [`Database ${database}`, detail === undefined ? message : `${message} (${detail})`], hint),
    isRetryable: hint === tryAgain,
    step,
  };
}

/** From PostgreSQL's appendix “Error Codes”. */
const bySqlState: Readonly<Record<string, Cause>> = {
  "28P01": "password",
  "3D000": "no-database",
  "42501": "no-access",
  "53300": "full",
  "55000": "no-access",
  "57P01": "starting",
  "57P03": "starting",
};

/** PgBouncer has one code, 08P01, for its own refusals and for those that it passes on. PostgreSQL has 28000 for several. */
const byMessage: readonly (readonly [RegExp, Cause])[] = [
  [/pg_hba\.conf|login rejected/, "hba"],
  [/authentication failed|no such user/, "password"],
  [/no such database|database .* does not exist/, "no-database"],
  [/too many (clients|connections)|connection slots/, "full"],
  [/database system is/, "starting"],
  [/no more connections allowed/, "pooler-full"],
  [/query_wait_timeout/, "pooler-waits"],
  [/server down|server login|cannot connect|server conn/, "pooler-alone"],
];

export function fromServerError(sqlState: string | null, message: string): ConnectError {
  const known = bySqlState[sqlState ?? ""] ?? byMessage.find(([pattern]) => pattern.test(message))?.[1];
  if (known !== undefined) return new ConnectError(known);
  if (sqlState === "28000") return new ConnectError("no-access");
  if (sqlState === "08P01") return new ConnectError("pooler");
  return new ConnectError("rejected", sqlState === null ? undefined : `SQLSTATE ${sqlState}`);
}
