// Adds the table for the steps of large requests while they run.
import type { Migration } from "../migrate.ts";

export const requestSteps: Migration = {
  name: "0031-request-steps",
  statements: [
    `CREATE TABLE request_steps (
      request TEXT NOT NULL,
      revision BIGINT NOT NULL,
      stamp TEXT NOT NULL,
      body TEXT NOT NULL,
      PRIMARY KEY (request, revision)
    )`,
  ],
};
