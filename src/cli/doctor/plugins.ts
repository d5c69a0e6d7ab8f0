// Checks the plugins. Doctor holds the bot's secrets, so it runs only code whose entry is in the store as accepted.

import { allowingRules } from "../../approvals/policy/may-ever.ts";
import type { Config } from "../../core/config/config.ts";
import {
  type PluginEntry,
  pluginSystemName,
  pluginsNotIn,
  pluginVerbName,
  readPlugins,
  shortHash,
} from "../../core/config/plugins.ts";
import { type JsonObject, mapAt } from "../../core/json/json.ts";
import { checkRestoreAccepted, parseRestore } from "../../core/records/store-restore.ts";
import { configuredServers } from "../../integrations/system/open.ts";
import { readStoredSetting } from "./accepted.ts";
import { type Check, type CheckContext, type Finding, fail, ok, warn } from "./finding.ts";
import { checkInstance } from "./systems.ts";

/** Checks the entries of the file that are not accepted, without running them. */
export const checkOfferedPlugins: Check = async (context) => {
  const { config, secrets } = context;
  if (config.file.plugins === undefined) return [];
  const { checkEntry } = await import("../../app/plugins/servers.ts");
  return pluginsNotIn(config.file, await acceptedSource(context)).map((entry) => {
    const topic = `plugin ${entry.name} in the file`;
    const why = checkEntry(entry, config, (variable) => secrets.named?.(variable));
    if (why !== null) return fail(topic, why, "Correct its entry, or provide what it names.");
    return ok(topic, "Its file has the SHA-256 of its entry. It was not loaded, because it is not accepted yet.");
  });
};

/** With `--unapproved`, and before the first start, `config` is the file's. So it does not say what may run. */
export const checkAcceptedPlugins: Check = async (context) => {
  if (context.config.file.plugins === undefined) return [];
  const accepted = readPlugins(await acceptedSource(context));
  return (await Promise.all(accepted.map((entry) => checkLoaded(entry, context)))).flat();
};

/** Empty before the first start, and while a restore waits to be accepted. */
async function acceptedSource(context: CheckContext): Promise<JsonObject> {
  const restore = parseRestore(await readStoredSetting(context, "restored"));
  return checkRestoreAccepted(restore) === null ? mapAt(await readStoredSetting(context, "policy"), "source") : {};
}

async function checkLoaded(entry: PluginEntry, { config, secrets }: CheckContext): Promise<readonly Finding[]> {
  const topic = `plugin ${entry.name}`;
  const { loadPlugin } = await import("../../app/plugins/load.ts");
  const result = await loadPlugin(entry, config, (variable) => secrets.named?.(variable));
  if (result.kind === "failed") {
    const fix = "Provide what the accepted entry names and restart the bot, or have a corrected entry approved.";
    return [fail(topic, `It can't be loaded, so its verbs are refused: ${result.detail}.`, fix)];
  }
  const servers = configuredServers(result.system, config, secrets.named);
  const health = await Promise.all(servers.map((server) => checkInstance(result.system, server, secrets)));
  const loaded = ok(topic, `The accepted code (${shortHash(entry)}) loads, and has the declared verbs.`);
  return [loaded, ...unlistedPosts(entry, result.system.readOnlyPosts), ...health.flat()];
}

function unlistedPosts({ name, readOnlyPosts = [] }: PluginEntry, wanted: readonly string[]): readonly Finding[] {
  const missing = wanted.filter((path) => !readOnlyPosts.includes(path));
  if (missing.length === 0) return [];

  const message = `Its code reads by a POST to ${missing.join(" and ")}, which its entry does not list. Such calls are refused.`;
  return [warn(`plugin ${name}`, message, "If they only read, add them to readOnlyPosts, and have that approved.")];
}

export const checkPluginRules: Check = async ({ config }) =>
  readPlugins(config.file).flatMap((entry) => missingRules(entry, config));

function missingRules(entry: PluginEntry, { policy, clusters }: Config): readonly Finding[] {
  const system = pluginSystemName(entry.name);
  return entry.verbs.flatMap((verb) => {
    const name = pluginVerbName(entry.name, verb.name);
    const { kind } = verb;
    if (clusters.some((cluster) => allowingRules(policy, { name, kind, system }, cluster).length > 0)) return [];
    const effect = kind === "read" ? "allow: true" : "approvals: { count: 1, from: GROUP }";
    const rule = `- { name: ${entry.name}-${verb.name}, when: { verbs: ${name}, groups: GROUP }, ${effect} }`;
    return [
      warn(`rules for ${name}`, "The policy lets nobody use it.", `To permit it, add under policy.rules: ${rule}`),
    ];
  });
}
