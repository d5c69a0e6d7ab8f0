// Selects the parts of the configuration whose changes need approval.
// They decide who counts, with which rights, where, and how long the evidence is kept.
import type { Config } from "../core/config/config.ts";
import type { Section } from "../core/config/settings.ts";
import { canonicalJson } from "../core/json/digest.ts";
import { type JsonObject, mapAt } from "../core/json/json.ts";
import { configSchemaWith } from "./schema.ts";
import { normalizeSettings, withNewNames } from "./walk-schema.ts";

/** Whole sections of the file. */
const wholeSections: readonly string[] = [
  "clusters",
  "groups",
  "accounts",
  "reports",
  "watches",
  "onCall",
  "policy",
  "access",
  "breakglass",
  "identity",
  "retention",
  "runbooks",
  "schedules",
  "incidents",
  "agents",
  "promotion",
];

/** The keys of `limits` that need approval: those that decide whose groups count, and the longest delegation. */
const limitsNeedingApproval: readonly string[] = ["slackGroupCacheTtl", "delegation"];

/** Returns the parts of a validated file that need approval, as they were written. */
export function partsNeedingApproval(file: JsonObject, more: readonly Section[] = []): JsonObject {
  const approved = more.filter((one) => one.needsApprovalToChange || one.needsApprovalWith?.(file[one.name] ?? null));
  const names = [...wholeSections, ...approved.map((one) => one.name)];
  const sections = names.flatMap((name) => (file[name] === undefined ? [] : [[name, file[name]]]));
  const limits = limitsIn(file, true);
  return Object.fromEntries([...sections, ...(Object.keys(limits).length === 0 ? [] : [["limits", limits]])]);
}

/** Returns the file with its parts that need approval replaced by `parts`. */
export function withApprovedParts(file: JsonObject, parts: JsonObject, more: readonly Section[] = []): JsonObject {
  const own = partsNeedingApproval(file, more);
  const rest = Object.entries(file).filter(([name]) => own[name] === undefined);
  const limits = { ...limitsIn(file, false), ...limitsIn(parts, true) };
  return { ...Object.fromEntries(rest), ...parts, limits };
}

/** Whether the parts were accepted by an older version, which required approval for fewer sections. */
export function isIncomplete(parts: JsonObject): boolean {
  return parts.clusters === undefined;
}

/** Fills the sections that an older version did not cover from the file. */
export function completeApprovedParts(parts: JsonObject, file: JsonObject): JsonObject {
  if (!isIncomplete(parts)) return parts;
  const own = ["groups", "onCall", "policy", "breakglass", "accounts", "reports", "runbooks", "schedules", "incidents"];
  const leftOpen = Object.entries(partsNeedingApproval(file)).filter(
    ([name]) => ![...own, "agents", "watches", "promotion"].includes(name),
  );
  return { ...Object.fromEntries(leftOpen), ...parts };
}

/** Normalizes the parts to the current keys and drops explicit defaults, so that equivalent policies compare equal. */
export function normalizeApprovedParts(parts: JsonObject, more: readonly Section[] = []): JsonObject {
  const schema = configSchemaWith(more);
  return mapAt(normalizeSettings(schema, withNewNames(schema, parts)));
}

export function isSamePolicy(one: Config, other: Config): boolean {
  if (one.policy.digest === other.policy.digest) return true;
  return (
    canonicalJson(normalizeApprovedParts(one.policySource)) ===
    canonicalJson(normalizeApprovedParts(other.policySource))
  );
}

function limitsIn(file: JsonObject, needApproval: boolean): JsonObject {
  const limits = Object.entries(mapAt(file, "limits"));
  return Object.fromEntries(limits.filter(([name]) => limitsNeedingApproval.includes(name) === needApproval));
}
