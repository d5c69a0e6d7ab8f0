// Which sections of the countersigned parts of the file differ, for people who are to read a change of them.

import { canonicalJson } from "../json/digest.ts";
import type { JsonObject } from "../json/json.ts";
import { at, listAt } from "../json/json.ts";
import { pipelineSystem } from "../records/ci.ts";
import { approvalService } from "../records/statement.ts";

/** `["identity", "policy"]`: by name. */
export function differingSections(before: JsonObject, after: JsonObject): readonly string[] {
  const names = new Set([...Object.keys(before), ...Object.keys(after)]);
  return [...names].filter((name) => !isSame(before[name], after[name])).sort();
}

function isSame(a: JsonObject[string] | undefined, b: JsonObject[string] | undefined): boolean {
  return a === undefined || b === undefined ? a === b : canonicalJson(a) === canonicalJson(b);
}

/** What the parts of the running bot are made of: once accepted, it starts anew with them by itself. */
export function startParts(source: JsonObject): JsonObject {
  const whole = Object.entries(source).filter(([name]) => name === "clusters" || name === "identity");
  // In Socket Mode the webhook may be the only reason to open a port.
  return {
    ...Object.fromEntries(whole),
    ...(hasGithubWebhook(source) && { [pipelineSystem]: { webhook: true } }),
    ...(source.agents !== undefined && { agents: true }),
    ...(source[approvalService] !== undefined && { [approvalService]: true }),
    incidents: { alerts: at(source, "incidents", "alerts") !== undefined },
  };
}

export function hasGithubWebhook(file: JsonObject): boolean {
  return listAt(file, pipelineSystem).some((server) => at(server, "protects", "webhookSecretEnv") !== undefined);
}
