// Tests that a database which goes away while the queue opens fails the opening, and does not freeze the process.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createPostgresBackend, withBackend } from "bullmq";
import pg from "pg";
import { openBullMq } from "../../src/jobs/bullmq/open.ts";

test("no worker runs on a connection that was reset while the queue opened", async () => {
  const reset = () => Promise.reject(Object.assign(new Error("read ECONNRESET"), { code: "ECONNRESET" }));
  // It never dials.
  const pool = Object.assign(new pg.Pool(), { connect: reset, query: reset });
  const classes = withBackend(createPostgresBackend);
  let fetches = 0;
  class Worker extends classes.Worker {
    moveToActive(...args) {
      fetches += 1;
      // The loop would otherwise keep this test from ever failing.
      return fetches > 100 ? new Promise(() => undefined) : super.moveToActive(...args);
    }
  }
  const backend = {
    classes: { ...classes, Worker },
    producer: pool,
    consumer: pool,
    prefix: "",
    bulkFrom: 10,
    check: reset,
    end: async () => undefined,
  };
  const limits = { executions: 1, executionsPerCluster: 1, recoveries: 1, ends: 1, people: 1 };
  const log = { debug() {}, info() {}, warn() {}, error() {} };
  await assert.rejects(openBullMq(backend, { log, limits, take: async () => undefined }), /ECONNRESET/);
  assert.equal(fetches, 0);
});
