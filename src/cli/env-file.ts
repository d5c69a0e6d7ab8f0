// Reads and writes countersign.env, the file of secrets next to the configuration.
// It has the format of `kubectl create secret --from-env-file`: NAME=VALUE, with the value taken literally.
import { existsSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { mebibyte, readLimited } from "../core/files/read-limited.ts";
import { textOrThrow } from "../core/text/decode-text.ts";

export const envFileName = "countersign.env";

export const envFileBeside = (configFile: string): string => join(dirname(configFile), envFileName);

/** Adds the file's variables to `env`, except those that are already set. Does nothing if the file is missing. */
export function loadEnvFile(file: string, env: NodeJS.ProcessEnv): void {
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats === undefined) return;
  // This also keeps out a file that came with somebody else's repository.
  if (process.platform !== "win32" && (stats.mode & 0o077) !== 0)
    throw new Error(`${file} holds secrets, and other users can read or change it. Run: chmod 600 ${file}`);
  for (const [name, value] of readEnvFile(file)) env[name] ||= value;
}

/** Returns an empty map if there is no such file. */
export function readEnvFile(file: string): ReadonlyMap<string, string> {
  return existsSync(file) ? parseEnvFile(textOrThrow(readLimited(file, mebibyte), file), file) : new Map();
}

/** Errors name the line and never quote it. */
function parseEnvFile(text: string, file: string): ReadonlyMap<string, string> {
  const variables = new Map<string, string>();
  for (const [index, line] of text.split(/\r\n?|\n/).entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const [, name, value = ""] = /^\s*([A-Za-z_]\w*)=(.*)$/.exec(line) ?? [];
    const where = `${file}, line ${index + 1}`;
    if (name === undefined) throw new Error(`${where}: write NAME=VALUE, without “export” and without spaces.`);
    const problem = checkEnvValue(value) ?? (variables.has(name) ? "is set twice" : null);
    if (problem !== null) throw new Error(`${where}: ${name} ${problem}.`);
    variables.set(name, value);
  }
  return variables;
}

/** Rejects quotes, spaces and comments around a value, because a shell would drop them and kubectl would keep them. */
export function checkEnvValue(value: string): string | null {
  if (/^(["']).*\1$/.test(value)) return "has quotes around its value. Remove them";
  return /^\s|\s$|\s#|[\r\n]/.test(value) ? "has a space or a comment around its value. Remove it" : null;
}

/** Sets variables in the file's text, and keeps its other lines. */
export function withVariables(text: string, variables: ReadonlyMap<string, string>): string {
  const variableName = (line: string): string => /^\s*(\w+)=/.exec(line)?.[1] ?? "";
  const lines = text.split(/\r\n?|\n/).filter((line, index, all) => line !== "" || index < all.length - 1);
  const changed = lines.map((line) => {
    const value = variables.get(variableName(line));
    return value === undefined ? line : `${variableName(line)}=${value}`;
  });
  const present = new Set(lines.map(variableName));
  const added = [...variables].filter(([name]) => !present.has(name)).map(([name, value]) => `${name}=${value}`);
  return `${[...changed, ...added].join("\n")}\n`;
}
