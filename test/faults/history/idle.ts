// Waits until a bot is idle, by polling its control socket.
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { findBot } from "../../../src/app/server/control-client.ts";
import type { TestEnv } from "../../support/test-env.ts";

/** Resolves when no message waits for Slack any more. */
export async function waitUntilAllSent({ directory }: Pick<TestEnv, "directory">): Promise<void> {
  while ((await findBot(join(directory, "data")))?.status.backlog.count !== 0) await sleep(pollEveryMs);
}

const pollEveryMs = 200;
/** Longer than any pause of an execution that goes well. */
const stillFor = 8;

/** Resolves when the log has not grown for a while. */
export async function waitUntilQuiet(testEnv: TestEnv): Promise<void> {
  let last = -1;
  for (let still = 0; still < stillFor;) {
    const records = (await findBot(join(testEnv.directory, "data")))?.status.records ?? -1;
    still = records === last ? still + 1 : 0;
    last = records;
    await sleep(pollEveryMs);
  }
}
