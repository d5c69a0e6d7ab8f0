// Opens free commands in pods in a test's configuration, and follows them.

import { parse, stringify } from "yaml";
import type { Message } from "../../demo/slack/records.ts";
import { messageText } from "./chat.ts";
import type { BotEnv } from "./test-env.ts";

/** For `startTestEnv`: every cluster takes free commands, and these rules are the whole policy. */
export function withFreeCommands(rules: readonly object[], images?: readonly string[]): (text: string) => string {
  return (text) => {
    const config = parse(text);
    const clusters = config.clusters.map((cluster: object) => ({ ...cluster, podCommands: { free: true, images } }));
    return stringify({ ...config, clusters, policy: { rules }, limits: { commandsPerMinute: 1000 } });
  };
}

/** Waits for the progress on a running command's card, which its first line does not have. */
export function waitForProgress({ slack }: BotEnv, card: Message, progress: RegExp): Promise<Message> {
  const isShown = (one: Message) => one.ts === card.ts && progress.test(messageText(one));
  return slack.waitUntil(() => slack.messages(card.channel).find(isShown), `the progress ${progress}`, 60_000);
}
