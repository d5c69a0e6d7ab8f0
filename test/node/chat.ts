// Plays the steps of `npm run say` on any local Slack, and returns what people see.
import assert from "node:assert/strict";
import { playStep } from "../../demo/say/play.ts";
import { parseStep } from "../../demo/say/steps.ts";
import { recordTranscript } from "../../demo/say/transcript.ts";
import type { LocalSlack } from "../../demo/slack/local-slack.ts";
import { until } from "../cluster/until.ts";

export function openChat(slack: LocalSlack, auditChannel = "#countersign-audit") {
  const transcript = recordTranscript(slack, auditChannel);
  let seen: string[] = [];
  const print = (lines) => {
    seen.push(...lines);
    if (lines.length > 0) console.log(lines.map((line) => `    ${line}`).join("\n"));
  };
  const session = { slack, transcript, command: "/ops", longRunning: new Set(), print };

  /** `content` is the file of a step that ends in `< NAME`. */
  async function say(step: string, content = ""): Promise<string> {
    print(transcript.takeNew());
    seen = [];
    console.log(`> ${step}`);
    await playStep(
      session,
      parseStep(step, (name) => ({ name, content })),
    );
    print(transcript.takeNew());
    return seen.join("\n");
  }

  /** Looks at all that the bot has said since the last step began. */
  const waitFor = (words: RegExp, withinMs = 90_000): Promise<string> =>
    until({ what: `a message with ${words}`, withinMs }, async () => {
      print(transcript.takeNew());
      assert.match(seen.join("\n"), words);
      return seen.join("\n");
    });

  return { say, waitFor, everything: () => JSON.stringify(transcript.messages()) };
}
