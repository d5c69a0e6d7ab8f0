// Starts a real Bolt app on a local Slack, for the tests of the local Slack itself.
import { App, LogLevel, SocketModeReceiver } from "@slack/bolt";
import type { ManualSlackClock } from "../../../demo/slack/clock.ts";
import { manualSlackClock } from "../../../demo/slack/clock.ts";
import type { LocalSlack, LocalSlackOptions } from "../../../demo/slack/local-slack.ts";
import { startLocalSlack } from "../../../demo/slack/start.ts";

export const ANA = "U0ANA0001";
export const BEN = "U0BEN0001";
export const CHLOE = "U0CHLOE01";

export interface BoltHarness {
  readonly slack: LocalSlack;
  readonly app: App;
  readonly clock: ManualSlackClock;
  readonly stop: () => Promise<void>;
}

/** Starts a local Slack with a clock that stands still, and a Bolt app connected to it by Socket Mode. */
export async function startBoltHarness(
  listen: (app: App) => void,
  options: Partial<LocalSlackOptions> = {},
): Promise<BoltHarness> {
  const clock = manualSlackClock(Date.now());
  const slack = await startLocalSlack({ port: 0, clock, ...options });
  const receiver = new SocketModeReceiver({
    appToken: slack.appToken,
    logLevel: LogLevel.ERROR,
    clientPingTimeout: 1_000,
    // A busy process misses a pong; then it connects again, which Slack allows once a second.
    installerOptions: { clientOptions: { slackApiUrl: slack.apiUrl, retryConfig: { retries: 5 } } },
  });
  const app = new App({
    token: slack.botToken,
    receiver,
    logLevel: LogLevel.ERROR,
    clientOptions: { slackApiUrl: slack.apiUrl, retryConfig: { retries: 0 } },
  });
  listen(app);
  await app.start();
  const stop = async () => {
    await app.stop();
    await slack.stop();
  };
  return { slack, app, clock, stop };
}
