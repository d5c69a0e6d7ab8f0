// Runs the job contract with BullMQ, on Redis and on PostgreSQL.
import { jobsContract } from "../contracts/jobs.ts";
import { storeAt } from "../postgres/fresh.ts";
import { given, postgresSource, queuedHarness, redisSource } from "./harness.ts";

jobsContract("BullMQ on Redis", async (t) => queuedHarness(t, redisSource(given("TEST_REDIS_URL"))));

jobsContract("BullMQ on PostgreSQL", async (t) => {
  const { source } = await postgresSource(t, given("TEST_QUEUE_DATABASE_URL"));
  return queuedHarness(t, source);
});

jobsContract("BullMQ and the store on one PostgreSQL", async (t) => {
  const { source, url } = await postgresSource(t, given("TEST_QUEUE_DATABASE_URL"));
  return queuedHarness(t, source, { open: (to, options) => storeAt(to, url, options) });
});
