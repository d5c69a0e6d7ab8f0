// `countersign start`: runs the bot until a signal, an uncaught error or the end of Slack's connection stops it.

import { randomBytes } from "node:crypto";
import { parseArgs } from "node:util";
import type { Bot } from "../app/bot.ts";
import { startBot } from "../app/start-bot.ts";
import { isConfigErrors } from "../config/load.ts";
import type { Log } from "../core/ports/log.ts";
import { systemClock } from "../core/time/system-clock.ts";
import { slackExitCode } from "../integrations/slack/connect.ts";
import { describeStrayError } from "../integrations/system/plugin/call.ts";
import type { CliRun } from "./commands.ts";
import { prepareHeapLater } from "./heap-after-start.ts";
import { openLog } from "./log.ts";
import { configFile, readConfig, readConfigFile, readDatabaseUrl, readSecrets } from "./settings.ts";
import { waitForStopSignal } from "./stop-signal.ts";
import { pinOptions, pinOverrideWarnings, withPinFlags, withPins } from "./store-pins.ts";

/** After a fault, parts may hang forever, so the stop gets only this long. */
const stopTimeoutMs = 10_000;

export const start: CliRun = async (argv, processEnv) => {
  const { values } = parseArgs({
    args: [...argv],
    options: { config: { type: "string" }, ...pinOptions },
    strict: true,
  });
  const env = withPinFlags(processEnv, values);
  const file = configFile(values.config, env);
  const fileConfig = readConfig(file);
  const config = withPins(fileConfig, env);
  const reread = () => {
    const reloaded = readConfigFile(file);
    return isConfigErrors(reloaded) ? reloaded : withPins(reloaded, env);
  };
  const secrets = { ...readSecrets(env), databaseUrl: readDatabaseUrl(env, config.database) };
  const log = openLog(env.COUNTERSIGN_LOG_LEVEL ?? "info");
  for (const message of config.warnings ?? []) log.warn("policy warning", { says: message });
  for (const message of pinOverrideWarnings(fileConfig, env))
    log.warn("a pin overrides the configuration file", { says: message });
  const fault = waitForUncaughtError(process, log, () => randomBytes(5).toString("hex"));
  const signal = waitForStopSignal();
  const bot = await Promise.race([fault, signal, startBot({ config, reread, secrets, log, postsWelcome: true })]);
  // The bot has not fully started, so there is nothing to stop cleanly. Stored work resumes at the next start.
  if (bot === "fault") return faultExitCode;
  if (bot === "SIGINT" || bot === "SIGTERM") return 0;
  prepareHeapLater();
  process.on("SIGHUP", () => reload(bot, log));
  const stopCause = await Promise.race([signal, fault, bot.ended.then((code) => ({ code }))]);
  if (stopCause === "fault") {
    await Promise.race([stopAfterFault(bot, log), systemClock.wait(stopTimeoutMs)]);
    return faultExitCode;
  }
  if (typeof stopCause !== "string") log.error("slack closed the connection for good", stopCause);
  // SIGTERM may come from a supervisor that is rolling replicas. A person at a terminal wants the bot to stop.
  const ended = stopCause === "SIGTERM" ? bot.leave() : bot.stop();
  await Promise.race([ended, fault.then(() => systemClock.wait(stopTimeoutMs))]);
  return typeof stopCause === "string" ? 0 : slackExitCode;
};

/** A changed policy in the file is only reported: it takes effect once it is approved. */
function reload(bot: Bot, log: Log): void {
  bot.reload().catch((error: unknown) => {
    log.error("the configuration could not be read again", { error: error instanceof Error ? error : undefined });
  });
}

async function stopAfterFault(bot: Bot, log: Log): Promise<void> {
  await bot.stop().catch((error: unknown) => {
    log.error("the bot did not stop cleanly", { error: error instanceof Error ? error : undefined });
  });
}

/**
 * The exit status after an uncaught error (EX_SOFTWARE of sysexits). A stop or a closed Slack connection has a different one.
 */
const faultExitCode = 70;

interface FaultSource {
  on(event: "unhandledRejection" | "uncaughtException", listener: (reason: unknown) => void): unknown;
}

/**
 * Resolves at the first uncaught error, and logs each with its own id. After this call such errors do not end the
 * process: the caller must, since its state is unknown. A supervisor restarts it.
 */
function waitForUncaughtError(source: FaultSource, log: Log, newId: () => string): Promise<"fault"> {
  return new Promise((resolve) => {
    for (const event of ["unhandledRejection", "uncaughtException"] as const)
      source.on(event, (reason) => {
        // A plugin's timer or promise holds none of the bot's state, so the bot can go on.
        const says = describeStrayError(reason);
        if (says !== null) return log.error("uncaught error in a plugin", { fault: newId(), event, says });
        log.error("uncaught error: the process exits", {
          fault: newId(),
          event,
          error: reason instanceof Error ? reason : new Error(String(reason)),
        });
        resolve("fault");
      });
  });
}
