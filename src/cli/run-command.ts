// Loads and runs one CLI command, and turns any error into a message and an exit status.

import { parseArgs } from "node:util";
import { setOwnPod } from "../core/files/accept-command.ts";
import { errorMessage } from "../core/text/error-message.ts";
import { findOwnPod } from "./accept/own-pod.ts";
import { isUsageError, ObstacleError } from "./args.ts";
import type { CliCommand } from "./commands.ts";
import { envFileBeside, loadEnvFile } from "./env-file.ts";
import { loadChunks } from "./load-chunks.ts";
import { flushLog, openLog } from "./log.ts";
import { formatProblem } from "./output.ts";
import { killIfWriteHangs } from "./standard-error.ts";

export async function runCommand(
  command: CliCommand,
  rest: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<number> {
  try {
    setOwnPod(findOwnPod(env, process.argv[1]));
    if (command.readsEnvFile === true) {
      const { configFile } = await loadChunks(() => import("./settings.ts"));
      readSecrets(command, envFileBeside(configFile(findConfigFlag(rest), env)), env);
    }
    const run = await loadChunks(command.load);
    return await run(rest, env);
  } catch (error) {
    return reportError(command, error);
  } finally {
    if (!(await flushLog(flushTimeoutMs))) killIfWriteHangs();
  }
}

/** Only `init` fails on an unreadable file, since it edits it. The file may be meant for a supervisor, in its own format. */
function readSecrets({ name }: CliCommand, file: string, env: NodeJS.ProcessEnv): void {
  try {
    loadEnvFile(file, env);
  } catch (error) {
    if (name === "init") throw error;
    if (name === "start" && !process.stderr.isTTY)
      openLog("warn").warn("a file of secrets is left out", { why: errorMessage(error) });
    else process.stderr.write(formatProblem(`warning: ${errorMessage(error)}`, "The file is left out."));
  }
}

/** This parses loosely. The command itself parses its arguments strictly. */
function findConfigFlag(args: readonly string[]): string | undefined {
  const { config } = parseArgs({ args: [...args], options: { config: { type: "string" } }, strict: false }).values;
  return typeof config === "string" ? config : undefined;
}

/** An unread log or a hanging disk must not delay the exit. */
const flushTimeoutMs = 1_000;

function reportError(command: CliCommand, error: unknown): number {
  const isUsage = isUsageError(error);
  const hint = isUsage ? `Usage: ${command.usage}` : "To find the cause: countersign doctor";
  printError(command, errorMessage(error), error instanceof ObstacleError ? "Nothing was changed." : hint);
  return isUsage ? 2 : 1;
}

/** Long-running commands print the error as a log line, except on a terminal. */
function printError({ name }: CliCommand, why: string, hint: string): void {
  const keepsLog = name === "start" || name === "reaper";
  if (keepsLog && !process.stderr.isTTY) openLog("error").error(`${name} failed`, { why, hint });
  else process.stderr.write(formatProblem(why, hint));
}
