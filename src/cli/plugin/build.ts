// `countersign plugin build`: writes a plugin as one file, and prints its entry for the configuration.
import { createHash } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { stringify } from "yaml";
import { declareVerbs } from "../../app/plugins/declaration.ts";
import { readPluginFile } from "../../app/plugins/file.ts";
import { importPlugin } from "../../app/plugins/import.ts";
import { type PluginEntry, pluginSystemName, shortHash } from "../../core/config/plugins.ts";
import type { AnySystem } from "../../integrations/system/define.ts";
import { pluginSystem } from "../../integrations/system/plugin/load.ts";
import type { CliRun } from "../commands.ts";
import { bundlePlugin } from "./bundle.ts";
import { findSource, onlyFolder } from "./files.ts";

export interface BuiltPlugin {
  /** Its `file` is absolute, and it has no servers. */
  readonly entry: PluginEntry;
  readonly system: AnySystem;
}

export const build: CliRun = async (argv) => {
  const options = { out: { type: "string" } } as const;
  const { values, positionals } = parseArgs({ args: [...argv], allowPositionals: true, options });
  const folder = onlyFolder(positionals);
  const built = await buildPlugin(folder, values.out ?? join(folder, "dist"));
  process.stderr.write(`Wrote ${built.entry.file}\nIt belongs in plugins/ beside the configuration, which needs:\n\n`);
  process.stdout.write(formatEntry(built) + formatSettings(built.system) + formatRules(built));
  return 0;
};

/** Runs the plugin's top-level code. The hash is in the file's name, so a new version does not replace the accepted one. */
export async function buildPlugin(folder: string, directory: string): Promise<BuiltPlugin> {
  const bytes = Buffer.from(await bundlePlugin(findSource(folder)));
  const system = pluginSystem(await importPlugin(bytes));
  const name = system.name.slice(pluginSystemName("").length);
  const sha256 = createHash("sha256").update(bytes).digest("hex");
  const file = resolve(directory, `${name}-${shortHash({ sha256 })}.mjs`);
  const { readOnlyPosts } = system;
  const declared = { name, file, sha256, verbs: declareVerbs(system), servers: [] };
  const entry: PluginEntry = readOnlyPosts.length === 0 ? declared : { ...declared, readOnlyPosts };
  mkdirSync(directory, { recursive: true });
  writeFileSync(file, bytes);
  // Throws for a file that is too large for the bot.
  readPluginFile(entry, {});
  return { entry, system };
}

const inline = (value: unknown): string =>
  stringify(value, { collectionStyle: "flow", lineWidth: 0, version: "1.1" }).trim();

function formatEntry({ entry, system }: BuiltPlugin): string {
  const { name, file, sha256, verbs } = entry;
  return `plugins:
  - name: ${inline(name)}
    file: plugins/${basename(file)}
    sha256: "${sha256}"
    verbs:
${verbs.map((verb) => `      - ${inline(verb)}`).join("\n")}
    serverSettings: ${inline(declareSettings(system))}
${formatReadOnlyPosts(entry)}    servers: # put in your own
      - url: https://${name}.example.com
        tokenEnv: ${name.toUpperCase().replaceAll("-", "_")}_TOKEN
`;
}

function formatReadOnlyPosts({ readOnlyPosts }: PluginEntry): string {
  if (readOnlyPosts === undefined) return "";
  return `    readOnlyPosts: ${inline(readOnlyPosts)} # sent without approval, so each must only read\n`;
}

function declareSettings({ settings }: AnySystem): readonly object[] {
  return Object.entries(settings?.properties ?? {}).map(([name, { type }]) => ({
    name,
    type,
    ...(settings?.required?.includes(name) && { required: true }),
  }));
}

function formatSettings({ settings }: AnySystem): string {
  const required = settings?.required ?? [];
  const lines = Object.entries(settings?.properties ?? {}).map(([name, setting]) => {
    const about = `${setting.type}: ${setting.description}`;
    return required.includes(name) ? `  ${name}: # required ${about}` : `#   ${name}: # optional ${about}`;
  });
  if (lines.length === 0) return "";
  return [required.length > 0 ? "settings:" : "# settings:", ...lines].map((line) => `        ${line}\n`).join("");
}

function formatRules(built: BuiltPlugin): string {
  const lines = sampleRules(built).map((rule) => `#   - ${inline(rule)}\n`);
  return `# Only a rule that names a verb permits it. Under policy.rules, with your own groups:\n${lines.join("")}`;
}

/** For the groups of the demo. */
export function sampleRules({ entry, system }: BuiltPlugin): readonly object[] {
  const effects = { read: { allow: true }, change: { approvals: { count: 1, from: ["payments-leads", "platform"] } } };
  return Object.entries(effects).flatMap(([kind, effect]) => {
    const names = system.verbs.filter((verb) => verb.kind === kind).map(({ name }) => name);
    const rule = { name: `${entry.name}-${kind}s`, when: { verbs: names, groups: "engineers" }, ...effect };
    return names.length === 0 ? [] : [rule];
  });
}
