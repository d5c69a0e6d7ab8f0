// Runs the job contract on a Redis Cluster of three masters, with a separate key prefix for each test.
import { after, before } from "node:test";
import { jobsContract } from "../contracts/jobs.ts";
import { queuedHarness, redisSource } from "./harness.ts";
import { type RedisCluster, startCluster } from "./redis-cluster.ts";

let cluster: RedisCluster | null = null;

before(async () => {
  cluster = await startCluster();
});
after(() => cluster?.stop());

jobsContract("BullMQ on a Redis Cluster", async (t) => queuedHarness(t, redisSource(cluster?.url ?? "")));
