// Refuses changes while accepted settings still need a restart, and names those settings in the refusal.
import { normalizeApprovedParts } from "../config/approved-sections.ts";
import type { Config } from "../core/config/config.ts";
import type { JsonObject } from "../core/json/json.ts";
import { startupSettingsOf } from "../core/policy/policy-sections.ts";
import { type Refusal, refuse } from "../core/refusal.ts";
import { fieldDifferences } from "../kubernetes/diff.ts";

const keysShown = 4;

/** Refuses changes until the restart: two issuers or two impersonation mappings can't apply at the same time. */
export function checkRestartNeeded(started: Config, accepted: Config): Refusal | null {
  // Fast path: this runs before every change, and usually nothing has changed.
  if (started.policy.digest === accepted.policy.digest) return null;
  const keys = fieldDifferences(meant(started.policySource), meant(accepted.policySource)).map(({ path }) => path);
  if (keys.length === 0) return null;
  const more = keys.length > keysShown ? ` and ${keys.length - keysShown} more` : "";
  return refuse(
    "starting-anew",
    `Changes are refused until the bot has restarted to apply new settings (${keys.slice(0, keysShown).join(", ")}${more}).`,
    "It restarts by itself: try again in a few seconds. If it does not, its admin must restart it.",
  );
}

function meant(source: JsonObject): JsonObject {
  return startupSettingsOf(normalizeApprovedParts(source));
}
