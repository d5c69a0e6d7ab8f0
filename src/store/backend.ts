// The transaction interface that the store's queries use, and that each database backend implements.
import type { ExpectedReads } from "../core/ports/store.ts";
import type { Database } from "./dialect.ts";
import type { StoreKeys } from "./encryption.ts";
import type { TransactionRows } from "./row-cache.ts";
import type { Statement, StatementResult } from "./worker-messages.ts";

export interface Transaction {
  /** For the store's `committed` listener, and for clearing its cache of delegations. */
  readonly wrote: { audit: number; jobs: number; outbox: number; delegations: number };
  /** Queries whose answer is needed; they see everything that the transaction wrote before. */
  readonly database: Database;
  /** The same for a statement in plain SQL. */
  ask(statement: Statement): Promise<StatementResult>;
  readonly rows: TransactionRows;
  /** Of this transaction, and of those that wait behind it. */
  expectedReads(): readonly ExpectedReads[];
  /** Queues writes whose results nobody needs. A statement's `mustChange` is still checked. */
  later(...statements: readonly Statement[]): void;
  /** As `later`, for two writes that have no row in common. PostgreSQL gets them as one statement. */
  laterTogether(first: Statement, second: Statement): void;
  /** The log's head as this transaction sees it. */
  readHead(): Promise<AuditHead>;
  /** The backend writes the head's row before it commits. */
  moveHead(head: AuditHead): void;
}

/** What the queries of a transaction get from this process. */
export interface WriteContext extends StoreKeys {
  /** The id under which it holds leases and claims. */
  readonly holder: string;
  /** Collects large parameters of statements, which are freed after the commit. */
  readonly toFree: Uint8Array[];
  readonly isMarkCleanUpDue: () => boolean;
}

/** What the queries outside a transaction get from the backend. */
export interface ReadSource {
  /** Each read sees the last commit. */
  readonly database: Database;
  readonly sealer: StoreKeys;
  /** The keys that came before that of `sealer`. */
  readonly formerKeys: () => readonly Uint8Array[];
  /** Absent where the disk can't be seen. */
  readonly hasRoomForRecordings?: () => Promise<boolean>;
}

export interface Writes {
  /** Durable when it resolves; when `work` throws, nothing of it stays and the error is passed on. */
  transact<T>(work: (transaction: Transaction) => Promise<T>, reads?: ExpectedReads): Promise<T>;
  /** Resolves when what was begun before is committed or has failed. */
  settle(): Promise<void>;
}

/** The number of records and the newest one's hash, which is "" for an empty log. */
export interface AuditHead {
  readonly size: number;
  readonly hash: string;
}
