// Pins the store outside the configuration file. An empty store accepts any policy, so the file must not choose it.
import { resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { databaseConfig } from "../config/sections/database.ts";
import type { Config } from "../core/config/config.ts";
import { type JsonObject, mapAt } from "../core/json/json.ts";
import { UsageError } from "./args.ts";

export const pinOptions = {
  "data-directory": { type: "string" },
  checkpoints: { type: "string" },
  "database-url-env": { type: "string" },
  "database-ca-file": { type: "string" },
} as const;

type Flag = keyof typeof pinOptions;

const variableName = (flag: Flag): string => `COUNTERSIGN_${flag.toUpperCase().replaceAll("-", "_")}`;

/** A flag wins over its variable. */
export function withPinFlags(env: NodeJS.ProcessEnv, flags: Partial<Record<Flag, string>>): NodeJS.ProcessEnv {
  const givenFlags = (Object.keys(pinOptions) as Flag[]).filter((flag) => flags[flag] !== undefined);
  const empty = givenFlags.find((flag) => flags[flag] === "");
  if (empty !== undefined) throw new UsageError(`--${empty} needs a value.`);
  return givenFlags.length === 0
    ? env
    : { ...env, ...Object.fromEntries(givenFlags.map((flag) => [variableName(flag), flags[flag]])) };
}

const pinnedValue = (env: NodeJS.ProcessEnv, flag: Flag): string | null => env[variableName(flag)] || null;

/** The keys that the file still chooses, each with the variable that would pin it. */
export function unpinnedKeys(env: NodeJS.ProcessEnv): readonly { readonly key: string; readonly variable: string }[] {
  const keys = [
    ["dataDirectory", "data-directory"],
    ["database", "database-url-env"],
    ["audit.checkpoints", "checkpoints"],
  ] as const;
  return keys
    .filter(([, flag]) => pinnedValue(env, flag) === null)
    .map(([key, flag]) => ({ key, variable: variableName(flag) }));
}

/** Applies the pins to the configuration, and to its raw `file` too, because accepted settings are loaded on top of that. */
export function withPins(config: Config, env: NodeJS.ProcessEnv): Config {
  if (unpinnedKeys(env).length === unpinnedKeys({}).length) return config;
  const dataDirectory = pinnedValue(env, "data-directory") ?? config.dataDirectory;
  const audit = { checkpoints: pinnedValue(env, "checkpoints") ?? config.audit.checkpoints };
  const urlEnv = pinnedValue(env, "database-url-env");
  const pinned = { ...config, dataDirectory, audit, file: { ...config.file, dataDirectory, audit } };
  if (urlEnv === null) return pinned;
  const caFile = pinnedValue(env, "database-ca-file");
  const { caFile: _, ...written } = mapAt(config.file, "database");
  const section: JsonObject = { ...written, urlEnv, ...(caFile !== null && { caFile }) };
  const database = { ...config.database, urlEnv, caFile };
  const isDefault = isDeepStrictEqual(database, databaseConfig(undefined));
  return { ...pinned, database, file: isDefault ? pinned.file : { ...pinned.file, database: section } };
}

/** For each key of the file that a pin overrides, says which value is used. */
export function pinOverrideWarnings(config: Config, env: NodeJS.ProcessEnv): readonly string[] {
  const pinned = withPins(config, env);
  const path = (file: string | null) => (file === null ? null : resolve(file));
  const isWritten = (section: string): boolean => config.file[section] !== undefined;
  const keys = [
    ["dataDirectory", isWritten("dataDirectory"), path(config.dataDirectory), path(pinned.dataDirectory)],
    ["audit.checkpoints", true, path(config.audit.checkpoints), path(pinned.audit.checkpoints)],
    ["database.urlEnv", isWritten("database"), config.database.urlEnv, pinned.database.urlEnv],
    ["database.caFile", config.database.caFile !== null, path(config.database.caFile), path(pinned.database.caFile)],
  ] as const;
  return keys
    .filter(([, isInFile, written, used]) => isInFile && written !== used)
    .map(([key, , written, used]) => `${key} is ${written} in the file, and the bot uses ${used ?? "none"}`);
}
