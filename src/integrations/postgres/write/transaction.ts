// A transaction whose statements all carry the request's id, and whose settings no earlier statement can change.

import { listAt } from "../../../core/json/json.ts";
import { tryJson } from "../../../core/json/read-json.ts";
import { writeSettings } from "../../../core/sql/row-security.ts";
import { runsAsOwner, type SqlSession } from "../../../core/sql/session.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import type { QueryOptions, QueryResult, Session } from "../port.ts";
import { QueryError } from "../query-error.ts";
import { setLocal } from "../session/set-local.ts";

/** For each of the bot's own statements. */
export const ownStatementMs = 10_000;
/** The server's limit is for a dead bot, so the bot's own clock comes first. */
const serverMarginMs = 1_000;
/** In a large catalog, compiling a query would take longer than running it, and the write holds its locks meanwhile. */
const ownPlanning = { searchPath: "pg_catalog, pg_temp", jit: "off" };

const readLogin = `SELECT pg_catalog.current_setting('search_path'), pg_catalog.current_setting('jit'),
  pg_catalog.array_to_json(pg_catalog.current_schemas(true)), pg_catalog.current_setting('transaction_isolation')`;

const setAll = `SELECT pg_catalog.current_setting('track_counts'), pg_catalog.set_config('client_encoding', 'UTF8', true),
  pg_catalog.set_config('standard_conforming_strings', 'on', true), pg_catalog.set_config('search_path', $1, true),
  pg_catalog.set_config('statement_timeout', $2, true), pg_catalog.set_config('lock_timeout', $3, true),
  pg_catalog.set_config('idle_in_transaction_session_timeout', $4, true), pg_catalog.set_config('jit', $5, true),
  pg_catalog.set_config('client_min_messages', 'notice', true)`;

/** One statement, so that the transaction is never idle without its limit. */
const resetSession = (idleLimitMs: number): string => `DO $$ BEGIN
  RESET ROLE; RESET ALL; SET LOCAL idle_in_transaction_session_timeout = ${Math.ceil(idleLimitMs)};
  EXECUTE 'CLOSE ALL'; DISCARD TEMP; PERFORM pg_catalog.pg_advisory_unlock_all();
END $$`;

export const requestComment = (requestId: string): string => `/* countersign ${requestId.replace(/[^\w-]/g, "?")} */ `;

interface TransactionSettings {
  readonly requestId: string;
  readonly lockTimeoutMs: number;
  readonly idleLimitMs: number;
  /** The plan, whose time zone, settings and owner hold for what was approved. */
  readonly sql?: SqlSession;
  /** The database has an owner, whose role code can take even if no statement of the plan runs as it. */
  readonly hasOwner?: boolean;
}

interface ApprovedOptions extends QueryOptions {
  readonly withinMs: number;
  /** The statement that the text stands for. If it is DDL, it runs as the plan's owner. */
  readonly statement?: SqlStatement | undefined;
  /** The bot's own, which override the plan's. They last until the end of the transaction. */
  readonly settings?: SqlSession["settings"];
}

export class Transaction {
  readonly #session: Session;
  readonly #settings: TransactionSettings;
  #loginPlanning = ownPlanning;
  #schemas: readonly string[] = [];
  #isReadCommitted = false;
  #isCounting = true;

  constructor(session: Session, settings: TransactionSettings) {
    this.#session = session;
    this.#settings = settings;
  }

  /** Whether `track_counts` was on at every look. */
  get isCounting(): boolean {
    return this.#isCounting;
  }

  /** Those in which the login looks for a name. */
  get schemas(): readonly string[] {
    return this.#schemas;
  }

  /** Whether each statement sees what others have committed before it. */
  get isReadCommitted(): boolean {
    return this.#isReadCommitted;
  }

  /** For code that takes a session. Its statements get the comment and the time limit too. */
  get session(): Session {
    return { ...this.#session, query: (text, options) => this.query(text, options) };
  }

  async begin(): Promise<void> {
    const { sql = {} } = this.#settings;
    await this.query(sql.isolation === undefined ? "BEGIN" : `BEGIN ISOLATION LEVEL ${sql.isolation}`);
    await this.query("SET LOCAL client_encoding = 'UTF8'");
    await setLocal(this.session, writeSettings(sql));
    const [searchPath, jit, schemas, isolation] = (await this.query(readLogin)).rows[0] ?? [];
    this.#loginPlanning = { searchPath: searchPath ?? "", jit: jit ?? "off" };
    this.#schemas = listAt(tryJson(schemas ?? "")).map(String);
    this.#isReadCommitted = isolation === "read committed";
    await this.useCatalog();
  }

  /** It precedes each statement, because the default `log_line_prefix` lacks the application's name. */
  get comment(): string {
    return requestComment(this.#settings.requestId);
  }

  query(text: string, options: QueryOptions = {}): Promise<QueryResult> {
    return this.#session.query(this.comment + text, { withinMs: ownStatementMs, ...options });
  }

  /** Returns the first row, or none where the server refuses. Hosted servers lack some functions and settings. */
  async tryQuery(text: string, options?: QueryOptions): Promise<QueryResult["rows"][number]> {
    await this.query("SAVEPOINT optional");
    const result = await this.query(text, options).catch((error: unknown) => {
      if (error instanceof QueryError && error.kind === "server") return this.query("ROLLBACK TO optional");
      throw error;
    });
    await this.query("RELEASE optional");
    return result.rows[0] ?? [];
  }

  /** Call it before the bot's own queries, so that nobody's function or operator takes the place of PostgreSQL's. */
  useCatalog(): Promise<void> {
    return this.#setAll(ownPlanning, ownStatementMs);
  }

  /** Runs what was approved, or what may call its triggers. Code in an earlier statement may have changed any setting. */
  async queryAsLogin(text: string, { statement, ...options }: ApprovedOptions): Promise<QueryResult> {
    const startedAt = performance.now();
    const leftMs = () => Math.max(1, options.withinMs - Math.floor(performance.now() - startedAt));
    // They can fire deferred triggers, so they run with the role of writes, also before DDL.
    for (const mode of statement?.setConstraints ?? [])
      await this.#queryApproved(mode, { ...options, values: [], withinMs: leftMs() });
    const withinMs = statement?.setConstraints?.length ? leftMs() : options.withinMs;
    return this.#queryApproved(text, { ...options, statement, withinMs });
  }

  async #queryApproved(text: string, { statement, settings, ...options }: ApprovedOptions): Promise<QueryResult> {
    const { sql = {}, hasOwner } = this.#settings;
    const { owner, statementTimeoutMs = Infinity } = sql;
    const isOwners = statement === undefined ? sql.asOwner : runsAsOwner(statement, sql);
    await this.#setAll(this.#loginPlanning, options.withinMs);
    await setLocal(this.session, {
      ...writeSettings(sql),
      ...settings,
      ...(statement && statementTimeoutMs < options.withinMs && { statement_timeout: String(statementTimeoutMs) }),
      ...(isOwners && owner !== undefined && { role: owner }),
    });
    const result = await this.query(text, options);
    // After an error, the rollback ends the role.
    if (hasOwner || owner !== undefined) await setLocal(this.session, { role: null });
    return result;
  }

  /** Behind a pooler, the next write would inherit the role, settings, temporary tables and locks that code has left. */
  async resetSession(): Promise<void> {
    await this.tryQuery(resetSession(this.#settings.idleLimitMs));
    await this.useCatalog();
  }

  async #setAll({ searchPath, jit }: typeof ownPlanning, withinMs: number): Promise<void> {
    const { lockTimeoutMs, idleLimitMs } = this.#settings;
    const limits = [withinMs + serverMarginMs, lockTimeoutMs, idleLimitMs].map((ms) => String(Math.ceil(ms)));
    const { rows } = await this.query(setAll, { values: [searchPath, ...limits, jit] });
    this.#isCounting &&= rows[0]?.[0] === "on";
  }
}
