// Benchmark process that runs one bot replica in Socket Mode, as in production. Rate limiting is optional.

import { Worker } from "node:worker_threads";
import { startBot } from "../../src/app/start-bot.ts";
import { openLog } from "../../src/cli/log.ts";
import { readConfig } from "../../src/cli/settings.ts";
import type { Pace } from "../../src/integrations/slack/outbox/pace.ts";
import type { WorkerMessage } from "../../src/store/worker-messages.ts";
import { detailOf, servePart } from "./serve-part.ts";

export interface ReplicaOptions {
  readonly configFile: string;
  readonly apiUrl: string;
  readonly botToken: string;
  readonly appToken: string;
  /** null: the store is a file. */
  readonly databaseUrl: string | null;
  /** Whether it waits for Slack's documented pace. */
  readonly paced: boolean;
}

const unhurried: Pace = { take: () => 0, giveBack: () => undefined, hold: () => undefined };

/** Those that went to SQLite's thread. */
let statements = 0;
const { postMessage } = Worker.prototype;
Worker.prototype.postMessage = function (this: Worker, message: Partial<WorkerMessage> | null, ...more) {
  statements += message?.statements?.length ?? 0;
  postMessage.call(this, message, ...more);
};

await servePart(async () => {
  const { configFile, apiUrl, botToken, appToken, databaseUrl, paced } = detailOf<ReplicaOptions>();
  const bot = await startBot({
    config: readConfig(configFile),
    log: openLog("warn"),
    secrets: { botToken, appToken, signingSecret: null, apiUrl, databaseUrl },
    ...(paced ? {} : { pace: unhurried }),
  });
  return { facts: {}, answers: { statements: () => statements }, stop: () => bot.stop() };
});
