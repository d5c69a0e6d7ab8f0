// Adds tables for runbook runs, the results of their steps, and schedules.
import type { Migration } from "../migrate.ts";

export const runs: Migration = {
  name: "0015-runs",
  statements: [
    `CREATE TABLE runs (
      id TEXT NOT NULL PRIMARY KEY,
      request TEXT NOT NULL,
      state TEXT NOT NULL,
      started_at BIGINT NOT NULL,
      body TEXT NOT NULL
    )`,
    "CREATE INDEX runs_request ON runs (request, started_at)",
    "CREATE INDEX runs_state ON runs (state, started_at)",
    "CREATE INDEX runs_started ON runs (started_at)",
    `CREATE TABLE run_steps (
      run TEXT NOT NULL,
      step BIGINT NOT NULL,
      request TEXT NOT NULL,
      body TEXT NOT NULL,
      PRIMARY KEY (run, step)
    )`,
    "CREATE INDEX run_steps_request ON run_steps (request)",
    "CREATE TABLE schedules (id TEXT NOT NULL PRIMARY KEY, next_at BIGINT, body TEXT NOT NULL)",
    "CREATE INDEX schedules_next ON schedules (next_at)",
  ],
};
