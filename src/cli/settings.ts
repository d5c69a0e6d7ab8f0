// Reads the configuration file and the secrets that a CLI command runs with.

import { isDeepStrictEqual } from "node:util";
import { loadContext } from "../app/load-context.ts";
import type { Secrets } from "../app/start-bot.ts";
import { checkPolicy } from "../approvals/lint/check.ts";
import { isConfigErrors, loadConfig } from "../config/load.ts";
import { type ConfigErrors, renderConfigErrors } from "../config/problem.ts";
import type { RunbookFiles } from "../config/runbook-files.ts";
import type { Config, PolicyCheck } from "../core/config/config.ts";
import { mebibyte, readLimited } from "../core/files/read-limited.ts";
import { runbookFilesBeside } from "./runbook-directory.ts";

export function configFile(given: string | undefined, env: NodeJS.ProcessEnv): string {
  return given ?? env.COUNTERSIGN_CONFIG ?? "countersign.yaml";
}

const maxConfigBytes = 4 * mebibyte;

interface Loaded {
  readonly file: string;
  readonly bytes: Buffer;
  readonly check: PolicyCheck;
  /** The files of each runbook directory that the configuration names. */
  readonly runbooks: ReadonlyMap<string, ReturnType<RunbookFiles>>;
  readonly config: Config | ConfigErrors;
}

let last: Loaded | null = null;

/** Anybody's `policy` command reads the files again, so they are parsed and checked only when a byte has changed. */
export function readConfigFile(file: string, check: PolicyCheck = checkPolicy): Config | ConfigErrors {
  const bytes = readLimited(file, maxConfigBytes);
  const filesIn = runbookFilesBeside(file);
  const isSame = ([directory, files]: readonly [string, unknown]) => isDeepStrictEqual(filesIn(directory), files);
  if (last?.file === file && last.check === check && last.bytes.equals(bytes) && [...last.runbooks].every(isSame))
    return last.config;
  const runbooks = new Map<string, ReturnType<RunbookFiles>>();
  const runbookFiles: RunbookFiles = (directory) => {
    const files = filesIn(directory);
    runbooks.set(directory, files);
    return files;
  };
  last = { file, bytes, check, runbooks, config: loadConfig(bytes, file, { ...loadContext, check, runbookFiles }) };
  return last.config;
}

/** Throws with every error of the file, each with its line. */
export function readConfig(file: string): Config {
  const config = readIfThere(file);
  if (isConfigErrors(config)) throw new Error(renderConfigErrors(config));
  return config;
}

/** If the file is missing, throws an error that mentions --config. */
export function readIfThere(file: string, check?: PolicyCheck): Config | ConfigErrors {
  try {
    return readConfigFile(file, check);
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
    appToken: given(env.SLACK_APP_TOKEN),
    signingSecret: given(env.SLACK_SIGNING_SECRET),
    apiUrl: given(env.SLACK_API_URL),
    named: (name) => env[name],
  };
}

/** null where the store is a file in the data directory. Throws when the configuration wants a database and none is named. */
export function readDatabaseUrl(env: NodeJS.ProcessEnv, { urlEnv, isWanted }: Config["database"]): string | null {
  const url = given(env[urlEnv]);
  if (url === null && isWanted)
    throw new Error(
      `${urlEnv} is not set. Set it to the address of your database (postgres://…), or remove the section “database” to use a file in the data directory.`,
    );
  return url;
}

/** An empty variable is one that is not set. */
export function given(value: string | undefined): string | null {
  return value === undefined || value === "" ? null : value;
}
