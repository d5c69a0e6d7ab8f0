// Says why a kind of statement or function is refused, and what to do instead.

export interface Reason {
  /** Follows the name of what is refused. */
  readonly why: string;
  readonly instead: string;
}

const elsewhere = "Ask the database's admin to do it outside the bot.";

export const reasons = {
  transaction: {
    why: "controls the transaction, and a request has only one",
    instead: "Put one BEGIN first and one COMMIT last, or ROLLBACK for a dry run. Send each transaction by itself.",
  },
  setting: {
    why: "changes the session, and could lift the bot's limits",
    instead:
      "Leave it out. For a setting that the configuration lists, put SET LOCAL NAME = 'VALUE' before your statements.",
  },
  constraints: {
    why: "holds only for its own request, which has no other statement",
    instead: "Send it together with the statements that need it.",
  },
  session: { why: "changes the session, which ends with the request", instead: "Leave it out." },
  notify: {
    why: "passes messages between sessions, which the bot can't show or count",
    instead: "Leave it out. Let the application send or receive the notification.",
  },
  prepared: {
    why: "uses a prepared statement, which outlives the transaction",
    instead: "Send the statement itself, with its values.",
  },
  cursor: {
    why: "uses a cursor, which the bot does not keep",
    instead: "Send the query itself, or pick the rows with WHERE and LIMIT.",
  },
  temporary: {
    why: "belongs to the session, and can outlive the transaction",
    instead: "Use a WITH query, or CREATE TEMP TABLE … ON COMMIT DROP.",
  },
  temporaryName: {
    why: "could hide another table of that name",
    instead: "Create it under the name that it needs.",
  },
  sessionLock: {
    why: "works on a lock that outlives the transaction",
    instead: "Use pg_advisory_xact_lock(), whose lock ends with the transaction.",
  },
  noTransaction: {
    why: "can't run in a transaction, and is no maintenance that the bot can check",
    instead: elsewhere,
  },
  concurrently: {
    why: "can't run in a transaction, and is no maintenance that the bot can check",
    instead: "Use your migration tool. For a small table, leave out CONCURRENTLY: the card then shows the lock.",
  },
  oneIndex: { why: "takes only one index, and no CASCADE", instead: "Send a request for each index." },
  allIndexes: { why: "blocks one table after the other", instead: "Add CONCURRENTLY, or name a table." },
  copy: {
    why: "moves data through a file, a program or a stream that approvers can't see",
    instead: "To export rows, send a SELECT: a long result comes as CSV. To add rows, send an INSERT.",
  },
  files: { why: "reaches files or programs on the database's server", instead: elsewhere },
  signal: {
    why: "stops sessions that may be other ones after the approval",
    instead: "Use the buttons of `/ops db` or `/ops db slow DATABASE`. They hit only the session that was approved.",
  },
  server: { why: "acts on the server at once, and no rollback undoes it", instead: elsewhere },
  replication: { why: "controls replication or backups", instead: elsewhere },
  statistics: { why: "changes the statistics by which the bot counts rows and finds slow queries", instead: elsewhere },
  otherConnection: {
    why: "works over another connection, outside the bot's transaction",
    instead: "Send the statement to that database itself.",
  },
  runsText: { why: "runs SQL from a string, which the bot can't check", instead: "Send that query itself." },
  password: {
    why: "would be shown to approvers, and kept in the audit log",
    instead: "Set it outside the bot, such as with \\password in psql. If it is a real password, change it.",
  },
  secret: {
    why: "would be shown to approvers, and kept in the audit log",
    instead: "Leave the column out, and let the application set it. If it is a real credential, rotate it.",
  },
  secretSetting: {
    why: "may be a secret, and would be shown to approvers and kept in the audit log",
    instead:
      "If it is a real credential, rotate it, and let the application set it. " +
      "If the table holds no secrets, an admin can list it under “tablesWithoutSecrets” in the database's entry. " +
      "That holds for no view, and in no script with DDL.",
  },
  unknown: { why: "is a kind of statement that the bot does not run", instead: elsewhere },
} as const satisfies Readonly<Record<string, Reason>>;

/** What is refused, in fixed words or by the name of a built-in, and why. */
export type Refused = readonly [what: string, reason: Reason];
