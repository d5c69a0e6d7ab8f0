// Types for what the bot stores of a database's transaction before it commits.

/** Tells one run of a server from every other. A value is null where the login may not read it. */
export type ServerRun = {
  /** The same for all copies of one cluster. */
  readonly systemId: string | null;
  readonly timeline: string | null;
  readonly walPosition: string | null;
  /** Of the postmaster, in seconds since 1970. */
  readonly startedAt: string;
  /** After the crash of one backend the postmaster stays, and only this changes. */
  readonly statisticsResetAt: string | null;
};

/** Stored before COMMIT is sent. A write without it has surely not committed. */
export type SqlTransaction = ServerRun & {
  /** From `pg_current_xact_id()`. */
  readonly id: string;
  /** Its COMMIT waits for a synchronous standby. */
  readonly awaitsStandby?: true;
  /** Its counts by table and its warnings, as sentences. */
  readonly changes: string;
};
