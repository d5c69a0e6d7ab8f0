// Tells those who approve or accept a configuration what its new, changed and removed plugins mean.

import { type PluginEntry, pluginsNotIn, readPlugins, shortHash } from "../config/plugins.ts";
import type { JsonObject } from "../json/json.ts";

/** Empty unless a plugin is added or changed. */
export function trustWarning(before: JsonObject, after: JsonObject): readonly string[] {
  const changes = pluginsNotIn(after, before).map((entry) => {
    const old = readPlugins(before).find(({ name }) => name === entry.name);
    if (old === undefined) return `Adds the plugin ${entry.name} (${shortHash(entry)}).`;
    if (old.sha256 === entry.sha256) return `Changes the entry of the plugin ${entry.name}, with the same code.`;
    return `Replaces the code of the plugin ${entry.name} (${shortHash(old)} → ${shortHash(entry)}).`;
  });
  if (changes.length === 0) return [];
  const sentences = [...changes, ...pluginsNotIn(after, before).flatMap(describeReadOnlyPosts)];
  return [`A plugin is trusted code: it can read the bot's secrets or stop it. ${sentences.join(" ")}`];
}

/** All paths are named each time, since other code or another server changes what a POST to them does. */
function describeReadOnlyPosts({ name, readOnlyPosts = [] }: PluginEntry): readonly string[] {
  if (readOnlyPosts.length === 0) return [];
  return [`You vouch that a POST to ${readOnlyPosts.join(" or ")} only reads: ${name} may send it without approval.`];
}

/** Node can't unload a module, and the bot restarts within its process. */
export function oldCodeNotes(before: JsonObject, after: JsonObject): readonly string[] {
  const kept = new Set(readPlugins(after).map(({ sha256 }) => sha256));
  const names = readPlugins(before).flatMap(({ name, sha256 }) => (kept.has(sha256) ? [] : [name]));
  if (names.length === 0) return [];
  return [
    `The bot stops calling the present code of ${names.join(" and ")}, also for open requests. If you distrust that code, restart the bot's process too.`,
  ];
}
