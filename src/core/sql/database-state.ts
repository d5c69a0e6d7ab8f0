// The facts that a database's monitoring login sees. Ages are in ms, by the server's clock.
// Names come from the database's users, so they are untrusted text. No fact holds a value from a query.

export interface Activity {
  /** All processes of the server but the one that asks. */
  readonly sessions: readonly DatabaseSession[];
  /** The query without its values. Null for another database, and beyond the oldest sessions. */
  readonly showQuery: (pid: number) => Promise<string | null>;
  readonly groupQueries: () => Promise<DatabaseState["queryGroups"]>;
  /** A sentence for each thing that was not seen. */
  readonly unseen: readonly string[];
}

export interface DatabaseSession {
  readonly pid: number;
  readonly kind: "client" | "autovacuum" | "other";
  /** It is connected to the configured database, and not to another one of the server. */
  readonly isHere: boolean;
  readonly database: string;
  readonly user: string;
  readonly application: string;
  readonly address: string | null;
  readonly state: "active" | "idle" | "idle in transaction" | "unknown";
  /** How long it has been in that state. */
  readonly stateMs: number;
  readonly transactionMs: number | null;
  readonly hasWritten: boolean;
  /** It has committed, and waits for a synchronous standby. */
  readonly awaitsStandby: boolean;
  /** An autovacuum that gives way to nobody. */
  readonly preventsWraparound: boolean;
  readonly lockWait: LockWait | null;
  readonly isSuperuser: boolean;
  /** The login has the right to cancel and to kill it. */
  readonly maySignal: boolean;
  /** These tell it from a later one with its pid. They are in UTC, to the microsecond, and null if they are hidden. */
  readonly connectedAt: string | null;
  readonly queryStartedAt: string | null;
  /** Without a transaction, when it became idle. */
  readonly transactionStartedAt: string | null;
}

export interface LockWait {
  /** `locktype` and `mode` of pg_locks. */
  readonly type: string;
  readonly mode: string;
  readonly table: string | null;
  readonly waitedMs: number;
  /** Those that hold the lock or are ahead in its queue; 0 is a prepared transaction. Only the longest waits have them. */
  readonly blockers: readonly number[];
}

/** A part that was not read is null. */
export interface DatabaseState extends Activity {
  readonly version: number;
  readonly isStandby: boolean;
  readonly settings: ServerSettings | null;
  readonly prepared: readonly PreparedTransaction[] | null;
  readonly replicas: readonly Replica[] | null;
  /** Null on a primary. */
  readonly replay: Replay | null;
  readonly slots: readonly ReplicationSlot[] | null;
  /** Of the server's databases, the one with the oldest ids of each kind. */
  readonly idAges: readonly IdAge[] | null;
  /** The roles that have a connection limit. */
  readonly roleLimits: readonly { readonly user: string; readonly limit: number }[] | null;
  /** The pids of running queries that differ only in their values. Only the oldest sessions are in a group. */
  readonly queryGroups: readonly (readonly number[])[];
  readonly sequences: readonly SequenceUse[] | null;
  readonly invalidIndexes: readonly InvalidIndex[] | null;
}

export interface SequenceUse {
  readonly name: string;
  /** The column whose type ends with the sequence, or before it. */
  readonly column: { readonly name: string; readonly type: string } | null;
  readonly left: number;
  /** Of the way from its start to that end; at most 1. */
  readonly share: number;
}

export interface InvalidIndex {
  readonly name: string;
  readonly table: string;
  readonly isUnique: boolean;
}

export interface ServerSettings {
  /** Without the slots that are reserved. */
  readonly maxConnections: number;
  readonly databaseLimit: number | null;
  readonly isReadOnly: boolean;
  /** How many standbys must confirm a commit. */
  readonly synchronousStandbys: number;
  readonly commitsWaitForStandby: boolean;
}

export interface PreparedTransaction {
  readonly xid: string;
  readonly user: string;
  readonly ageMs: number;
  readonly isBlocking: boolean;
}

export interface Replica {
  readonly name: string;
  /** Null if that is hidden. */
  readonly isSynchronous: boolean | null;
  readonly behindBytes: number;
  readonly lagMs: number;
}

export interface Replay {
  readonly isStreaming: boolean;
  readonly isPaused: boolean;
  /** WAL that was received a moment ago, and is still not replayed. */
  readonly behindBytes: number;
  /** The age of the last replayed commit. It also grows while the primary is idle. */
  readonly lastCommitMs: number;
}

export interface ReplicationSlot {
  readonly name: string;
  readonly isActive: boolean;
  readonly isLost: boolean;
  readonly keptBytes: number;
}

export interface IdAge {
  readonly kind: "transaction" | "multixact";
  readonly database: string;
  readonly age: number;
}

export interface SlowQueries extends Activity {
  readonly costs: QueryCosts;
}

export type QueryCosts =
  | { readonly kind: "read"; readonly top: readonly QueryCost[]; readonly sinceMs: number | null }
  | { readonly kind: "off"; readonly isLoaded: boolean; readonly isCreated: boolean }
  /** `unseen` says why. */
  | { readonly kind: "unseen" };

export interface QueryCost {
  /** Without its values. Null if it is hidden. */
  readonly query: string | null;
  readonly calls: number;
  readonly totalMs: number;
  /** Of the time of all queries in this database, from 0 to 1. */
  readonly share: number;
}

export type StopEffect = "cancel-query" | "kill-session";

/** `started` is that of the query for a cancel, and of the transaction for a kill. */
export type SessionWork = { readonly pid: number; readonly connected: string; readonly started: string };

/** The input of both effects. */
export type StopInput = SessionWork & { readonly others?: readonly SessionWork[] };

export const maxStoppedSessions = 50;
