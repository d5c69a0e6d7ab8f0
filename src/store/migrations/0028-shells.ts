// Adds the tables of shells, of their recordings, and of the recordings' encrypted chunks.
import type { Migration } from "../migrate.ts";

export const shells: Migration = {
  name: "0028-shells",
  statements: [
    `CREATE TABLE shells (
      id TEXT NOT NULL PRIMARY KEY,
      state TEXT NOT NULL,
      holder TEXT NOT NULL,
      grant_id TEXT NOT NULL,
      created_at BIGINT NOT NULL,
      body TEXT NOT NULL
    )`,
    "CREATE INDEX shells_state ON shells (state, created_at)",
    `CREATE TABLE recordings (
      id TEXT NOT NULL PRIMARY KEY,
      state TEXT NOT NULL,
      chunks BIGINT NOT NULL,
      stored_bytes BIGINT NOT NULL,
      written_at BIGINT NOT NULL
    )`,
    "CREATE INDEX recordings_state ON recordings (state, written_at)",
    `CREATE TABLE recording_chunks (
      shell TEXT NOT NULL,
      position BIGINT NOT NULL,
      encrypted BLOB NOT NULL,
      PRIMARY KEY (shell, position)
    )`,
  ],
};
