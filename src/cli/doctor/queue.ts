// Checks that the job queue that replicas share (Redis or PostgreSQL) is usable and does not evict jobs.

import { queueOptions } from "../../app/database.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import type { QueueSchemaInfo } from "../../jobs/bullmq/inspect-postgres.ts";
import type { RedisInfo } from "../../jobs/bullmq/inspect-redis.ts";
import { parseRedisAddress, type RedisAddress } from "../../jobs/bullmq/redis-address.ts";
import { type Check, type CheckContext, type Finding, fail, ok, warn } from "./finding.ts";

const topic = "queue";

export const checkQueue: Check = async ({ config, secrets, database }) => {
  const { redisUrlEnv, redisCaFile } = config.jobs;
  const url = secrets.named?.(redisUrlEnv) ?? "";
  if (url === "" && database !== null) return checkDatabaseQueue(database);
  if (url === "") return [ok(topic, `Redis is not used (${redisUrlEnv} is not set).`)];
  let address: RedisAddress;
  try {
    address = parseRedisAddress(url, redisUrlEnv, redisCaFile);
  } catch (error) {
    return [fail(topic, errorMessage(error), `Set ${redisUrlEnv} to the address of your Redis, or unset it.`)];
  }
  const { inspectRedis } = await import("../../jobs/bullmq/inspect-redis.ts");
  try {
    return [...queueFindings(await inspectRedis(address), address), ...encryptionFindings(address)];
  } catch (error) {
    return [
      fail(
        topic,
        `Redis at ${address.where} is unreachable: ${errorMessage(error)}`,
        `Start it, or fix ${redisUrlEnv}. Until then the bot works without it, and jobs start some seconds later.`,
      ),
    ];
  }
};

/** The database check reports whether the database is reachable and accepts the user. */
async function checkDatabaseQueue(database: NonNullable<CheckContext["database"]>): Promise<readonly Finding[]> {
  const { inspectPostgresQueue, compareSchemaVersion } = await import("../../jobs/bullmq/inspect-postgres.ts");
  const info = await inspectPostgresQueue(queueOptions(database));
  return [schemaFinding(info, info.kind === "there" ? compareSchemaVersion(info) : "yes")];
}

export function schemaFinding(info: QueueSchemaInfo, compatibility: "yes" | "older" | "newer"): Finding {
  if (info.kind === "none")
    return info.mayMake
      ? ok(topic, "The first start creates the schema bullmq in the database.")
      : fail(
          topic,
          "The schema bullmq does not exist, and the database user can't create it.",
          "Run GRANT CREATE ON DATABASE … TO the user, or CREATE SCHEMA bullmq AUTHORIZATION …",
        );
  if (!info.mayUse)
    return fail(
      topic,
      "The schema bullmq belongs to another database user, and the bot's user has no access.",
      "Make the bot's user the owner of the schema and its tables: ALTER SCHEMA bullmq OWNER TO …",
    );
  if (compatibility === "newer")
    return fail(
      topic,
      `The schema bullmq is from BullMQ ${info.needs}, which is newer than this bot's.`,
      "Start the newer version of the bot, or drop the schema: it holds no data of its own, and the bot creates it again.",
    );
  const version = `version ${info.version}`;
  return ok(
    topic,
    `The schema bullmq is in the database, ${version}${compatibility === "older" ? "; the next start upgrades it" : ""}.`,
  );
}

export function queueFindings(redis: RedisInfo, { where }: Pick<RedisAddress, "where">): readonly Finding[] {
  const { version, isNewEnough, evictionPolicy, usedBytes, maxBytes } = redis;
  const findings: Finding[] = [];
  if (!isNewEnough)
    findings.push(fail(topic, `Redis at ${where} is ${version}.`, "BullMQ needs Redis 6.2 or newer: upgrade it."));
  if (evictionPolicy !== "noeviction")
    findings.push(
      fail(
        topic,
        `Redis at ${where} evicts keys when it is full (maxmemory-policy ${evictionPolicy}).`,
        "Set maxmemory-policy noeviction there. Until then jobs may start late; none is lost.",
      ),
    );
  if (maxBytes > 0 && usedBytes > maxBytes * 0.9)
    findings.push(
      warn(
        topic,
        `Redis at ${where} is nearly full: ${toMiB(usedBytes)} of ${toMiB(maxBytes)} MiB.`,
        "Give it more memory, or check what else uses it: the bot needs a few MiB.",
      ),
    );
  if (findings.length > 0) return findings;
  return [ok(topic, `Redis at ${where} is reachable: version ${version}, maxmemory-policy noeviction.`)];
}

/** Without TLS, anybody between this machine and a remote Redis can read the password. */
function encryptionFindings({ tls, nodes, where }: RedisAddress): readonly Finding[] {
  const isLocal = nodes.every(({ host }) => host === "localhost" || host === "::1" || host.startsWith("127."));
  if (tls !== null || isLocal) return [];
  return [
    warn(topic, `The connection to Redis at ${where} is not encrypted.`, "Use rediss:// unless you trust the network."),
  ];
}

function toMiB(bytes: number): number {
  return Math.round(bytes / 1_048_576);
}
