// Tests the connection to the job queue at the bot's stop.
import assert from "node:assert/strict";
import { test } from "node:test";
import { QueueConnection } from "../../src/jobs/queue-connection.ts";
import { JumpClock } from "../support/jump-clock.ts";

test("a hint that the bot's own stop cuts off is no outage of the queue", async () => {
  const [opened, closed] = [Promise.withResolvers(), Promise.withResolvers()];
  const queue = {
    add: () => closed.promise,
    check: async () => undefined,
    close: async () => closed.reject(new Error("Connection is closed.")),
  };
  const errors = [];
  const log = { info: () => undefined, error: (message) => errors.push(message) };
  const options = { clock: new JumpClock(), log, changed: opened.resolve };
  const connection = new QueueConnection({ what: "Redis", open: async () => queue }, {}, options);
  const stop = new AbortController();
  const running = connection.run(stop.signal);
  await opened.promise;
  const adding = connection.add("people", []);
  stop.abort();
  await running;
  assert.deepEqual([await adding, await connection.add("people", []), errors], [false, false, []]);
});
