// A plugin that needs no server. It tells the test when its code is loaded, and what it changes.

import { createHash, randomUUID } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseDocument } from "yaml";
import type { PluginEntry } from "../../src/core/config/plugins.ts";
import type { Automation } from "../../src/core/verbs/verb-traits.ts";

export interface LampsPlugin {
  readonly entry: PluginEntry;
  readonly source: string;
  readonly state: { isLoaded: boolean; readonly lit: string[]; onApply?: () => void };
}

/** Each call gives other code. `prelude` runs when it is loaded. */
export function lampsPlugin(prelude = "", usableBy: readonly Automation[] = ["runbooks"]): LampsPlugin {
  const id = randomUUID();
  const state = { isLoaded: false, lit: [] };
  Reflect.set(globalThis, Symbol.for(id), state);
  const source = `const state = globalThis[Symbol.for("${id}")];
state.isLoaded = true;
${prelude}
export default { apiVersion: 1, name: "lamps", title: "Lamps", verbs: {
  status: { summary: "Count the lit lamps", examples: ["lamps status"],
    run: async () => ({ title: state.lit.length + " lamps are lit", blocks: [] }) },
  light: { summary: "Light a lamp", examples: ["lamps light hall"], intent: "restart", usableBy: ${JSON.stringify(usableBy)},
    params: { lamp: { type: "string", summary: "its name", positional: true, required: true } },
    plan: async ({ args }) => ({ title: "Light " + args.lamp, target: args.lamp, input: { lit: true },
      undo: { impossible: "It burns out by itself." } }),
    check: async ({ target }) => (state.lit.includes(target) ? "done" : "pending"),
    apply: async ({ target }) => { state.lit.push(target); state.onApply?.(); } },
} };`;
  const entry: PluginEntry = {
    name: "lamps",
    file: `lamps-${id.slice(0, 8)}.mjs`,
    sha256: createHash("sha256").update(source).digest("hex"),
    verbs: [
      { name: "status", kind: "read" },
      { name: "light", kind: "change", intent: "restart", args: ["lamp"], usableBy },
    ],
    servers: [{ url: "https://lamps.invalid" }],
  };
  return { entry, source, state };
}

const rules = [
  { name: "see-lamps", when: { verbs: "lamps/status" }, allow: true },
  { name: "light-lamps", when: { verbs: "lamps/light" }, allow: true },
];

/** Writes its file, its entry and its rules in place of earlier ones. null removes the entry and the rules. */
export function installLamps(configFile: string, plugin: LampsPlugin | null): void {
  const config = parseDocument(readFileSync(configFile, "utf8"));
  const others = config.toJS().policy.rules.filter(({ name }: { name: string }) => !name.endsWith("-lamps"));
  config.setIn(["policy", "rules"], plugin === null ? others : [...others, ...rules]);
  if (plugin === null) config.delete("plugins");
  else {
    config.set("plugins", [plugin.entry]);
    writeFileSync(join(dirname(configFile), plugin.entry.file), plugin.source);
  }
  writeFileSync(configFile, String(config));
}
