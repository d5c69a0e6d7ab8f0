// Loads one accepted plugin: hashes its file, runs those bytes, and holds the result to its entry.

import type { Config } from "../../core/config/config.ts";
import { type PluginEntry, pluginSystemName } from "../../core/config/plugins.ts";
import { redactLog } from "../../core/secrets/secrets.ts";
import type { SecretLookup } from "../../integrations/system/open.ts";
import { callPluginSync, errorText } from "../../integrations/system/plugin/call.ts";
import { type PluginSystem, pluginSystem } from "../../integrations/system/plugin/load.ts";
import { assertAsDeclared } from "./declaration.ts";
import { readPluginFile } from "./file.ts";
import { importPlugin } from "./import.ts";
import { PluginProblem } from "./problem.ts";
import { assertServersOpen, pluginServers } from "./servers.ts";
import { readOwnSettings } from "./settings.ts";
import { loadedVerb } from "./verbs.ts";

export type LoadResult =
  | { readonly kind: "loaded"; readonly system: PluginSystem }
  /** `why` is for everybody. `detail` may quote the plugin, and is only for the admin. */
  | { readonly kind: "failed"; readonly why: string; readonly detail: string };

/** This runs the plugin's code, so `entry` must come from the accepted settings. It never throws. */
export async function loadPlugin(entry: PluginEntry, config: Config, lookUpSecret: SecretLookup): Promise<LoadResult> {
  try {
    const bytes = readPluginFile(entry, config);
    assertServersOpen(entry, config, lookUpSecret);
    // Timers that it starts are then known to be the plugin's, so their errors don't stop the bot.
    const exported = await callPluginSync({ plugin: entry.name, what: "its top-level code" }, () =>
      importPlugin(bytes),
    );
    const system = pluginSystem(exported, pluginSystemName(entry.name), entry.readOnlyPosts ?? []);
    assertAsDeclared(entry, system);
    const servers = pluginServers(entry, config, system.title).map((server) => ({
      ...server,
      settings: readOwnSettings(system, server.settings),
    }));
    const verbs = system.verbs.map((verb) => loadedVerb(entry, verb));
    return { kind: "loaded", system: { ...system, verbs, configured: () => servers } };
  } catch (error) {
    const detail = redactLog(errorText(error)).replace(/\.$/, "");
    const why = error instanceof PluginProblem ? detail : "its code failed, or is no valid plugin";
    return { kind: "failed", why, detail };
  }
}
