// Compares the configuration sections that need approval, and picks those that need a restart.

import { canonicalJson } from "../json/digest.ts";
import type { JsonObject } from "../json/json.ts";
import { at, listAt, mapAt } from "../json/json.ts";
import { pipelineSystem } from "../records/ci.ts";
import { approvalService } from "../records/statement.ts";

/** Returns the sorted names of the sections that differ, such as `["identity", "policy"]`. */
export function differingSections(before: JsonObject, after: JsonObject): readonly string[] {
  const names = new Set([...Object.keys(before), ...Object.keys(after)]);
  return [...names].filter((name) => !isSame(before[name], after[name])).sort();
}

function isSame(a: JsonObject[string] | undefined, b: JsonObject[string] | undefined): boolean {
  return a === undefined || b === undefined ? a === b : canonicalJson(a) === canonicalJson(b);
}

const startupSections = [
  "installation",
  "clusters",
  "identity",
  "web",
  "channels",
  "afterChange",
  "prices",
  "backup",
  "jobs",
  "http",
  "operations",
  "plugins",
];

/** Returns the settings that the bot reads at start-up. It restarts by itself when a change to them is accepted. */
export function pickStartupSettings(source: JsonObject): JsonObject {
  const sections = Object.entries(source).filter(([name]) => startupSections.includes(name));
  const limits = Object.entries(mapAt(source, "limits")).filter(([name]) => name.startsWith("manifest"));
  // In Socket Mode the webhook may be the only reason to open a port.
  return {
    ...Object.fromEntries(sections),
    limits: Object.fromEntries(limits),
    ...(hasGithubWebhook(source) && { [pipelineSystem]: { webhook: true } }),
    ...(source.agents !== undefined && { agents: true }),
    ...(source[approvalService] !== undefined && { [approvalService]: true }),
    incidents: { alerts: at(source, "incidents", "alerts") !== undefined },
  };
}

export function hasGithubWebhook(file: JsonObject): boolean {
  return listAt(file, pipelineSystem).some((server) => at(server, "protects", "webhookSecretEnv") !== undefined);
}
