// Runs writes on a real database: through its port alone, or with the whole bot.
import assert from "node:assert/strict";
import { parse, stringify } from "yaml";
import type { Message } from "../../demo/slack/records.ts";
import type { SqlInput } from "../../src/core/records/sql.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import type { ChangedRows, TransactionId, WriteJob } from "../../src/core/sql/database-writes.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import type { TestDatabase } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { messageText } from "./chat.ts";
import { openDatabase } from "./databases.ts";
import { longPause } from "./pause.ts";
import type { BotEnv } from "./test-env.ts";

export const requestId = "r-4k7m2qx";

type WriteOptions = Partial<SqlInput> & Partial<Pick<WriteJob, "signal" | "idleLimitMs" | "beforeCommit">>;

/** Plans it without EXPLAIN, which would wait for the tests' locks. `transaction` and `changed` are set if COMMIT was reached. */
export async function writeTo({ entry }: Pick<TestDatabase, "entry">, text: string, options: WriteOptions = {}) {
  const { signal = new AbortController().signal, idleLimitMs = 60_000, beforeCommit, ...input } = options;
  const seen: { transaction?: TransactionId; changed?: ChangedRows } = {};
  const { database } = openDatabase(entry);
  const statements = (await database.readStatements(text)).map((one) => ({ ...one, canExplain: false }));
  const found = await database.inspect({ login: "write", text, statements });
  const planned = isRefusal(found) ? { tables: [] } : found;
  const end = await database.write({
    requestId,
    sql: { text, kind: "write", maxRows: 3, countable: true, timeoutMs: 60_000, ...planned, ...input },
    clock: systemClock,
    signal,
    idleLimitMs,
    async beforeCommit(transaction, changed) {
      Object.assign(seen, { transaction, changed });
      return (await beforeCommit?.(transaction, changed)) ?? null;
    },
  });
  return { ...end, ...seen };
}

/** The first value of a query, as the superuser sees it. */
export async function readValue({ adminUrl }: Pick<TestDatabase, "adminUrl">, text: string): Promise<string> {
  return String(Object.values((await sql(adminUrl, text))[0] ?? {})[0]);
}

export async function untilTrue(database: Pick<TestDatabase, "adminUrl">, condition: string): Promise<void> {
  const giveUpAt = Date.now() + 60_000;
  while ((await readValue(database, `SELECT ${condition}`).catch(() => "")) !== "true") {
    if (Date.now() > giveUpAt) assert.fail(`waited in vain for ${condition}`);
    await longPause();
  }
}

const botSessions = "SELECT FROM pg_stat_activity WHERE usename LIKE '%write' AND datname = current_database()";
export const isWaitingForLock = `EXISTS (${botSessions} AND wait_event_type = 'Lock')`;
export const hasNoTransaction = `NOT EXISTS (${botSessions} AND xact_start IS NOT NULL)`;

/** So that a proxy can see COMMIT. */
export function withoutTls(database: TestDatabase): TestDatabase {
  const { caFile: _, ...entry } = database.entry;
  return { ...database, entry: { ...entry, tls: false } };
}

/** For `startTestEnv`. Ben approves all SQL, and a write waits for a lock as long as a test holds it. */
export function withWrites(...databases: readonly TestDatabase[]): (text: string) => string {
  const rules = [
    { name: "all", when: { actions: ["read", "own", "change"] }, allow: true },
    { name: "settings", when: { verbs: "policy apply" }, approvals: { count: 1, from: "payments-leads" } },
    { name: "sql", when: { sql: ["read", "write", "ddl"] }, approvals: { count: 1, from: "payments-leads" } },
  ];
  const limits = { write: { timeout: "3m", lockTimeout: "1m" } };
  return (text) =>
    stringify(
      {
        ...parse(text),
        policy: { rules },
        limits: { commandsPerMinute: 1000, votesPerMinute: 1000 },
        databases: databases.map(({ entry }) => ({ ...entry, limits })),
      },
      { aliasDuplicateObjects: false },
    );
}

export function currentText({ slack }: Pick<BotEnv, "slack">, card: Message): string {
  return messageText(slack.messages(card.channel).find(({ ts }) => ts === card.ts) ?? card);
}

export const hasEnded = (text: string): boolean =>
  /is done|failed|unknown outcome|cancelled|expired/.test(text.split("\n")[0] ?? "");
