// Adds watches to the configuration of a test bot, and types commands in the channel that watches.
import type { Message } from "../../demo/slack/records.ts";
import { watchAccount, watchRules } from "../../demo/watches.ts";
import { messageText } from "./chat.ts";
import type { BotEnv } from "./test-env.ts";

/** For a configuration without accounts. The cluster then needs `grantPrinted`. */
export function withWatches(text: string, section: object = {}): string {
  const rules = watchRules("groups: engineers").replace(/ {4}- name: watch-systems.*/s, "");
  const watches = JSON.stringify({ account: "watches", ...section });
  return `${text.replace("    - name: reads\n", `${rules}$&`)}accounts:\n${watchAccount}watches: ${watches}\n`;
}

/** Its text without the breaks between spans. */
export const lineOf = (message: Message): string => messageText(message).replaceAll("\n", "");

/** The answer: for the person alone, or in the channel if a watch began or ended. */
export async function typeIn({ slack }: Pick<BotEnv, "slack">, channel: string, user: string, text: string) {
  const told = () => slack.messages(channel).filter((one) => /^This channel (now|no longer) watches/.test(one.text));
  const [answers, posts] = [slack.ephemerals(user).length, told().length];
  await slack.as(user).command(channel, "/ops", text);
  const answer = await slack.waitUntil(() => slack.ephemerals(user)[answers] ?? told()[posts], text, 60_000);
  return lineOf(answer);
}
