// Benchmark process that runs the local Slack, with its users and 200 channels, and the end-to-end load.
import { setTimeout as sleep } from "node:timers/promises";
import { startLocalSlack } from "../../demo/slack/start.ts";
import { makeLoad, type Round } from "./change-load.ts";
import { changeWorkspace } from "./change-workspace.ts";
import { detailOf, servePart } from "./serve-part.ts";
import { runningTally, slackKind } from "./work.ts";

export interface ChangeWorldOptions {
  readonly lanes: number;
  readonly limits: "on" | "off";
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
      calls: runningTally(slack.calls, slackKind),
      violations: () => slack.violations().map(({ code, detail }) => `${code}: ${detail}`),
    },
    stop: () => slack.stop(),
  };
});
