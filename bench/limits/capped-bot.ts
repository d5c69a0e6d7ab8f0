// Runs the built program as a child process with a capped heap and a probe on its main thread.
import { fork } from "node:child_process";
import { once } from "node:events";
import { heapFlags } from "../../src/cli/heap.ts";
import { until } from "../../test/cluster/until.ts";
import { sendCommand } from "../../test/support/chat.ts";
import { ana } from "../../test/support/test-env.ts";
import type { Services } from "./services.ts";

export interface Usage {
  /** The most CPU time of the main thread between two ticks of a timer, since the last question. */
  readonly holdMs: number;
  /** The most resident memory since the start, all threads together. */
  readonly peakMi: number;
}

export interface CappedBot {
  usage(): Promise<Usage>;
  /** Rejects when the process ends. */
  readonly died: Promise<never>;
  stop(): Promise<void>;
}

/** The flags that a bot chooses in a container of 512 Mi. */
const heapCap = heapFlags(512 * 2 ** 20, "");

export async function startCappedBot(program: string, around: Services, mode: "socket" | "http"): Promise<CappedBot> {
  const { slack, configFile, baseUrl } = around.testEnv;
  const ofMode = mode === "http" ? { SLACK_SIGNING_SECRET: slack.signingSecret } : { SLACK_APP_TOKEN: slack.appToken };
  const child = fork(program, ["start", "--config", configFile], {
    execArgv: [...heapCap, "--import", new URL("probe.mjs", import.meta.url).href],
    env: { ...around.secrets, ...ofMode, SLACK_BOT_TOKEN: slack.botToken, SLACK_API_URL: slack.apiUrl },
    stdio: ["ignore", "pipe", "pipe", "ipc"],
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream?.on("data", (chunk) => {
      output = `${output}${chunk}`.slice(-3_000);
    });
  const ended = once(child, "exit");
  const died = ended.then(([code, signal]) =>
    Promise.reject(new Error(`the bot ended with ${code ?? signal}: ${output}`)),
  );
  const listens = () =>
    fetch(baseUrl).then(
      () => true,
      () => undefined,
    );
  await Promise.race([died, until({ what: "the bot listens", withinMs: 60_000, everyMs: 100 }, listens)]);
  if (mode === "socket")
    await Promise.race([died, slack.waitForConnections(1).then(() => sendCommand(around.testEnv, ana, "status"))]);
  return {
    died,
    async usage() {
      child.send("usage");
      const [usage] = await Promise.race([once(child, "message"), died]);
      return usage as Usage;
    },
    async stop() {
      if (child.connected) child.disconnect();
      await ended;
    },
  };
}
