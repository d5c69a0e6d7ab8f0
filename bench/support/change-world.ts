// Benchmark process that runs the local Slack, with its users and 200 channels, and the end-to-end load.
import { setTimeout as sleep } from "node:timers/promises";
import type { LocalSlack } from "../../demo/slack/local-slack.ts";
import { startLocalSlack } from "../../demo/slack/start.ts";
import { makeLoad, type Round } from "./change-load.ts";
import { changeWorkspace } from "./change-workspace.ts";
import { detailOf, servePart } from "./serve-part.ts";
import { runningTally, slackKind } from "./work.ts";

export interface ChangeWorldOptions {
  readonly lanes: number;
  readonly limits: "on" | "off";
}

/** Longer than the bot holds a message back to join it with the next. */
const quietMs = 2_000;

async function untilQuiet(slack: LocalSlack): Promise<void> {
  while (Date.now() - (slack.calls().at(-1)?.atMs ?? 0) < quietMs) await sleep(100);
}

await servePart(async () => {
  const { lanes, limits } = detailOf<ChangeWorldOptions>();
  const { seed, requesters, teamChannels } = changeWorkspace(lanes, 200);
  const slack = await startLocalSlack({ port: 0, limits, ...seed });
  const play = makeLoad(slack, teamChannels, sleep);
  const { apiUrl, botToken, appToken, signingSecret } = slack;
  return {
    facts: { apiUrl, botToken, appToken, signingSecret, requesters },
    answers: {
      connected: (detail) => slack.waitForConnections(Number(detail)),
      play: (detail) => play(detail as Round),
      quiet: () => untilQuiet(slack),
      calls: runningTally(slack.calls, slackKind),
      violations: () => slack.violations().map(({ code, detail }) => `${code}: ${detail}`),
    },
    stop: () => slack.stop(),
  };
});
