// Completes the settings that an earlier version accepted, which required approval for fewer keys.
import { at, type JsonObject, listAt } from "../core/json/json.ts";
import { partsNeedingApproval, pickParts } from "./approved-sections.ts";

/** Earlier versions asked for approval of these only if a server had `auth`. */
const readSystems = ["prometheus", "jaeger", "grafana", "victorialogs", "loki", "elasticsearch", "zipkin", "tempo"];

/**
 * The keys that earlier versions took from the file without approval. Add nothing here, because a new key has no value
 * to carry over.
 */
const formerlyFree: readonly string[] = [
  "channels",
  "afterChange",
  "prices",
  "limits.manifestBytes",
  "limits.manifestObjects",
  "jobs.redisUrlEnv",
  "jobs.redisCaFile",
  "http.admissionWebhook",
  "operations.notifyChannel",
  "operations.traces",
];

/** Every file has `channels`, so only an earlier version's parts lack it. */
export const lacksNewlyCovered = (parts: JsonObject): boolean => parts.channels === undefined;

/** The file's values that were in force without approval. What already waited for approval goes on waiting. */
export function newlyCoveredParts(file: JsonObject): JsonObject {
  const hasAuth = (name: string): boolean => listAt(file, name).some((server) => at(server, "auth") !== undefined);
  return pickParts(file, (key) => formerlyFree.includes(key) || (readSystems.includes(key) && !hasAuth(key)));
}

/** Whether the parts were accepted by a version that did not even cover the clusters. */
export function isIncomplete(parts: JsonObject): boolean {
  return parts.clusters === undefined;
}

/** Fills the sections that such a version did not cover from the file. */
export function completeApprovedParts(parts: JsonObject, file: JsonObject): JsonObject {
  if (!isIncomplete(parts)) return parts;
  const own = ["groups", "onCall", "policy", "breakglass", "accounts", "reports", "runbooks", "schedules", "incidents"];
  const leftOpen = Object.entries(partsNeedingApproval(file)).filter(
    ([name]) => ![...own, "agents", "watches", "promotion", "helm"].includes(name),
  );
  return { ...Object.fromEntries(leftOpen), ...parts };
}
