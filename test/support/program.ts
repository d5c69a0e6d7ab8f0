// Runs `countersign start` of a built program as a child process, on a test's local Slack in Socket Mode.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import type { BotEnv, Teardown } from "./test-env.ts";

export interface Program {
  /** What it logged as an error, and what it printed that is no line of its log. */
  readonly errors: readonly string[];
  readonly log: readonly string[];
  /** Sends SIGTERM, and resolves with the exit status. */
  stop(): Promise<number | null>;
}

/** Resolves when it listens. Of this process's environment it gets nothing. */
export async function startProgram(
  t: Teardown,
  { slack, configFile }: BotEnv,
  cli: string,
  more: NodeJS.ProcessEnv = {},
): Promise<Program> {
  const env = { SLACK_BOT_TOKEN: slack.botToken, SLACK_APP_TOKEN: slack.appToken, SLACK_API_URL: slack.apiUrl };
  const child = spawn(process.execPath, [cli, "start", "--config", configFile], {
    env: { ...env, ...more },
    stdio: ["ignore", "inherit", "pipe"],
  });
  const closed = once(child, "close");
  const end = async (signal: NodeJS.Signals): Promise<number | null> => {
    child.kill(signal);
    await closed;
    return child.exitCode;
  };
  t.after(async () => void (await end("SIGKILL")));
  const errors: string[] = [];
  const log: string[] = [];
  const listening = Promise.withResolvers<void>();
  createInterface({ input: child.stderr }).on("line", (line) => {
    log.push(line);
    if (line.includes('"msg":"countersign is listening"')) listening.resolve();
    if (!/^\{"level":[34]0,/.test(line)) errors.push(line);
  });
  void closed.then(() => listening.reject(new Error(`the bot ended with ${child.exitCode}: ${errors.join("\n")}`)));
  await listening.promise;
  await slack.waitForConnections(1);
  return { errors, log, stop: () => end("SIGTERM") };
}
