// Checks that a stored request still has the plugin that planned it.

import {
  pluginDifferences,
  pluginOfVerb,
  pluginSystemName,
  pluginVersion,
  readPlugins,
} from "../core/config/plugins.ts";
import type { PluginVersion } from "../core/records/types/plan.ts";
import { type Refusal, refuse } from "../core/refusal.ts";
import type { Deps } from "./deps.ts";

/** Other code might read the stored change differently, so it neither sends it nor says whether it arrived. */
export function checkSamePlugin(
  { config, verbs }: Pick<Deps, "config" | "verbs">,
  planned: PluginVersion,
): Refusal | null {
  const entry = readPlugins(config.file).find(({ name }) => name === planned.name);
  const [difference] = entry === undefined ? ["was removed"] : pluginDifferences(planned, pluginVersion(entry));
  if (difference !== undefined)
    return refuse("plugin-unavailable", `The plugin ${planned.name} ${difference}.`, listHint);
  return [...verbs.values()].find(({ system }) => system === pluginSystemName(planned.name))?.unavailable ?? null;
}

/** For the verb of a stored request. */
export function verbIsGone(verb: string): Refusal {
  const why = pluginOfVerb(verb) === null ? "" : ": it was removed from “plugins” in the configuration";
  return refuse("no-such-verb", `The command “${verb}” no longer exists${why}.`, listHint);
}

const listHint = "List of commands: `/ops help`";
