// Checks that the job queue that replicas share (Redis or PostgreSQL) is usable and does not evict jobs.

import { queueOptions } from "../../app/database.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import type { QueueSchemaInfo } from "../../jobs/bullmq/inspect-postgres.ts";
import type { RedisInfo } from "../../jobs/bullmq/inspect-redis.ts";
import { parseRedisAddress, type RedisAddress } from "../../jobs/bullmq/redis-address.ts";
import { type Check, type CheckContext, type Finding, fail, ok, warn } from "./finding.ts";

const what = "queue";

export const checkQueue: Check = async ({ config, secrets, database }) => {
  const { redisUrlEnv, redisCaFile } = config.jobs;
  const url = secrets.named?.(redisUrlEnv) ?? "";
  if (url === "" && database !== null) return inDatabase(database);
  if (url === "") return [ok(what, `Redis is not used (${redisUrlEnv} is not set).`)];
  let address: RedisAddress;
  try {
    address = parseRedisAddress(url, redisUrlEnv, redisCaFile);
  } catch (error) {
    return [fail(what, errorMessage(error), `Set ${redisUrlEnv} to the address of your Redis, or unset it.`)];
  }
  const { inspectRedis } = await import("../../jobs/bullmq/inspect-redis.ts");
  try {
    return [...queueFindings(await inspectRedis(address), address), ...encryptionFindings(address)];
  } catch (error) {
    return [
      fail(
        what,
        `Redis at ${address.where} is unreachable: ${errorMessage(error)}`,
        `Start it, or fix ${redisUrlEnv}. Until then the bot works without it, and jobs start some seconds later.`,
      ),
    ];
  }
};

/** The database check reports whether the database is reachable and accepts the user. */
async function inDatabase(database: NonNullable<CheckContext["database"]>): Promise<readonly Finding[]> {
  const { inspectPostgresQueue, fits } = await import("../../jobs/bullmq/inspect-postgres.ts");
  const seen = await inspectPostgresQueue(queueOptions(database));
  return [schemaFinding(seen, seen.kind === "there" ? fits(seen) : "yes")];
}

/** A pure function. */
export function schemaFinding(seen: QueueSchemaInfo, fit: "yes" | "older" | "newer"): Finding {
  if (seen.kind === "none")
    return seen.mayMake
      ? ok(what, "The first start creates the schema bullmq in the database.")
      : fail(
          what,
          "The schema bullmq does not exist, and the database user can't create it.",
          "Run GRANT CREATE ON DATABASE … TO the user, or CREATE SCHEMA bullmq AUTHORIZATION …",
        );
  if (!seen.mayUse)
    return fail(
      what,
      "The schema bullmq belongs to another database user, and the bot's user has no access.",
      "Make the bot's user the owner of the schema and its tables: ALTER SCHEMA bullmq OWNER TO …",
    );
  if (fit === "newer")
    return fail(
      what,
      `The schema bullmq is from BullMQ ${seen.needs}, which is newer than this bot's.`,
      "Start the newer version of the bot, or drop the schema: it holds no data of its own, and the bot creates it again.",
    );
  const version = `version ${seen.version}`;
  return ok(
    what,
    `The schema bullmq is in the database, ${version}${fit === "older" ? "; the next start upgrades it" : ""}.`,
  );
}

/** A pure function. */
export function queueFindings(redis: RedisInfo, { where }: Pick<RedisAddress, "where">): readonly Finding[] {
  const { version, isNewEnough, evictionPolicy, usedBytes, maxBytes } = redis;
  const findings: Finding[] = [];
  if (!isNewEnough)
    findings.push(fail(what, `Redis at ${where} is ${version}.`, "BullMQ needs Redis 6.2 or newer: upgrade it."));
  if (evictionPolicy !== "noeviction")
    findings.push(
      fail(
        what,
        `Redis at ${where} evicts keys when it is full (maxmemory-policy ${evictionPolicy}).`,
        "Set maxmemory-policy noeviction there. Until then jobs may start late; none is lost.",
      ),
    );
  if (maxBytes > 0 && usedBytes > maxBytes * 0.9)
    findings.push(
      warn(
        what,
        `Redis at ${where} is nearly full: ${mib(usedBytes)} of ${mib(maxBytes)} MiB.`,
        "Give it more memory, or check what else uses it: the bot needs a few MiB.",
      ),
    );
  if (findings.length > 0) return findings;
  return [ok(what, `Redis at ${where} is reachable: version ${version}, maxmemory-policy noeviction.`)];
}

/** Without TLS, anybody between this machine and a remote Redis can read the password. */
function encryptionFindings({ tls, nodes, where }: RedisAddress): readonly Finding[] {
  const isHere = nodes.every(({ host }) => host === "localhost" || host === "::1" || host.startsWith("127."));
  if (tls !== null || isHere) return [];
  return [
    warn(what, `The connection to Redis at ${where} is not encrypted.`, "Use rediss:// unless you trust the network."),
  ];
}

function mib(bytes: number): number {
  return Math.round(bytes / 1_048_576);
}
