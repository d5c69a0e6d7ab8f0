// Stores runbook runs, their step results and schedules: a JSON document per row, plus columns to search by.

import type { RunReads, ScheduleReads } from "../core/ports/runbooks.ts";
import type { Tx } from "../core/ports/store.ts";
import type { Run, Schedule, StepResult } from "../core/records/run.ts";
import type { Transaction } from "./backend.ts";
import { parseBodies } from "./bodies.ts";
import type { Database } from "./dialect.ts";
import { decryptParts, encryptParts } from "./encrypted-parts.ts";
import type { Encryptor } from "./encryption.ts";

export function runReads(database: Database, key: Uint8Array): RunReads {
  return {
    async get(id) {
      return (
        parseBodies<Run>(await database.selectFrom("runs").select("body").where("id", "=", id).execute())[0] ?? null
      );
    },
    async list({ states, request, limit }) {
      let query = database.selectFrom("runs").select("body");
      if (states !== undefined) query = query.where("state", "in", states);
      if (request !== undefined) query = query.where("request", "=", request);
      return parseBodies(await query.orderBy("started_at", "desc").orderBy("id", "desc").limit(limit).execute());
    },
    async results(run, position) {
      const all = database.selectFrom("run_steps").select("body").where("run", "=", run).orderBy("step");
      const rows = await (position === undefined ? all : all.where("step", "=", position)).execute();
      return rows.map(({ body }) => decryptParts<StepResult>(stepContext(run), body, key).record);
    },
  };
}

export function runOperations(transaction: Transaction, encryptor: Encryptor): Tx["runs"] {
  return {
    get: (id) => runReads(transaction.database, encryptor.key).get(id),
    list: (filter) => runReads(transaction.database, encryptor.key).list(filter),
    put: async (run) =>
      transaction.later({
        sql: `INSERT INTO runs (id, request, state, started_at, body) VALUES (?, ?, ?, ?, ?)
          ON CONFLICT (id) DO UPDATE SET state = excluded.state, body = excluded.body`,
        params: [run.id, run.request, run.state, run.startedAt, JSON.stringify(run)],
      }),
    addResult: async (run, result) =>
      transaction.later({
        sql: "INSERT INTO run_steps (run, step, request, body) VALUES (?, ?, ?, ?)",
        params: [run.id, result.position, run.request, stepBody(run.id, result, encryptor)],
      }),
  };
}

export const stepContext = (run: string): string => `step of ${run}`;

/** An undo may spell old values, and a Job may have printed some. */
export function stepBody(run: string, result: StepResult, encryptor: Encryptor): string {
  const { changed, output, ...rest } = result;
  const clear = { ...rest, ...(changed && { changed: { ...changed, undo: null } }) };
  return encryptParts(stepContext(run), { clear, parts: { changed, output } }, encryptor);
}

export function scheduleReads(database: Database): ScheduleReads {
  const all = database.selectFrom("schedules");
  const active = all.where("next_at", "is not", null);
  return {
    get: async (id) => parseBodies<Schedule>(await all.select("body").where("id", "=", id).execute())[0] ?? null,
    active: async (limit) => parseBodies(await active.select("body").orderBy("next_at").limit(limit).execute()),
    async countActive() {
      const { count } = await active.select(({ fn }) => fn.countAll<number>().as("count")).executeTakeFirstOrThrow();
      return Number(count);
    },
  };
}

export function scheduleOperations(transaction: Transaction): Tx["schedules"] {
  return {
    get: (id) => scheduleReads(transaction.database).get(id),
    put: async (schedule) =>
      transaction.later({
        sql: `INSERT INTO schedules (id, next_at, body) VALUES (?, ?, ?)
          ON CONFLICT (id) DO UPDATE SET next_at = excluded.next_at, body = excluded.body`,
        params: [schedule.id, schedule.nextAt, JSON.stringify(schedule)],
      }),
  };
}
