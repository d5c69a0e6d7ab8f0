// Reads the configuration file and the secrets that a CLI command runs with.

import { isDeepStrictEqual } from "node:util";
import { loadContext } from "../app/load-context.ts";
import type { Secrets } from "../app/start-bot.ts";
import { checkPolicy } from "../approvals/lint/check.ts";
import { isConfigErrors, loadWithObjections, refuseObjections } from "../config/load.ts";
import { type ConfigErrors, renderConfigErrors } from "../config/problem.ts";
import type { RunbookFiles } from "../config/runbook-files.ts";
import type { Config, PolicyCheck } from "../core/config/config.ts";
import { mebibyte, readLimited } from "../core/files/read-limited.ts";
import { runbookFilesBeside } from "./runbook-directory.ts";

export function configFile(configFlag: string | undefined, env: NodeJS.ProcessEnv): string {
  return configFlag ?? env.COUNTERSIGN_CONFIG ?? "countersign.yaml";
}

const maxConfigBytes = 4 * mebibyte;

interface CachedConfig {
  readonly file: string;
  readonly bytes: Buffer;
  readonly check: PolicyCheck;
  /** The files of each runbook directory that the configuration names. */
  readonly runbooks: ReadonlyMap<string, ReturnType<RunbookFiles>>;
  readonly config: Config | ConfigErrors;
}

let cached: CachedConfig | null = null;

/** Reads the file as one that is offered for acceptance. */
export function readConfigFile(file: string): Config | ConfigErrors {
  return refuseObjections(readWithObjections(file));
}

/** Anybody's `policy` command rereads the files, so the result is cached until a byte changes. */
export function readWithObjections(file: string, check: PolicyCheck = checkPolicy): Config | ConfigErrors {
  const bytes = readLimited(file, maxConfigBytes);
  const readRunbookFiles = runbookFilesBeside(file);
  const isSame = ([directory, files]: readonly [string, unknown]) =>
    isDeepStrictEqual(readRunbookFiles(directory), files);
  if (
    cached?.file === file &&
    cached.check === check &&
    cached.bytes.equals(bytes) &&
    [...cached.runbooks].every(isSame)
  )
    return cached.config;
  const runbooks = new Map<string, ReturnType<RunbookFiles>>();
  const runbookFiles: RunbookFiles = (directory) => {
    const files = readRunbookFiles(directory);
    runbooks.set(directory, files);
    return files;
  };
  const config = loadWithObjections(bytes, file, { ...loadContext, check, runbookFiles });
  cached = { file, bytes, check, runbooks, config };
  return config;
}

/** Throws with every error of the file, each with its line. Objections don't count, since the store may hold this file. */
export function readConfig(file: string): Config {
  return requireValid(readRequiredConfigFile(file));
}

/** For the commands that try a policy before it is accepted. */
export function readOfferedConfig(file: string): Config {
  return requireValid(refuseObjections(readRequiredConfigFile(file)));
}

function requireValid(config: Config | ConfigErrors): Config {
  if (isConfigErrors(config)) throw new Error(renderConfigErrors(config));
  return config;
}

/** If the file is missing, throws an error that mentions --config. */
export function readRequiredConfigFile(file: string, check?: PolicyCheck): Config | ConfigErrors {
  try {
    return readWithObjections(file, check);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    throw new Error(`${file} not found. Use --config FILE, or create it with: countersign init`, {
      cause: error,
    });
  }
}

/**
 * Secrets that the configuration names are looked up later, when the active configuration is known. Throws without
 * Slack's token.
 */
export function readSecrets(env: NodeJS.ProcessEnv): Secrets {
  const botToken = env.SLACK_BOT_TOKEN ?? "";
  if (botToken === "")
    throw new Error("SLACK_BOT_TOKEN is not set. Set it to the Bot User OAuth Token of your Slack app (xoxb-…).");
  return {
    botToken,
    appToken: nonEmpty(env.SLACK_APP_TOKEN),
    signingSecret: nonEmpty(env.SLACK_SIGNING_SECRET),
    apiUrl: nonEmpty(env.SLACK_API_URL),
    named: (name) => env[name],
  };
}

/** Returns null if the store is a file in the data directory. Throws if the configuration needs a database and none is set. */
export function readDatabaseUrl(env: NodeJS.ProcessEnv, { urlEnv, isWanted }: Config["database"]): string | null {
  const url = nonEmpty(env[urlEnv]);
  if (url === null && isWanted)
    throw new Error(
      `${urlEnv} is not set. Set it to the address of your database (postgres://…), or remove the section “database” to use a file in the data directory.`,
    );
  return url;
}

/** An empty variable counts as not set. */
export function nonEmpty(value: string | undefined): string | null {
  return value === undefined || value === "" ? null : value;
}
