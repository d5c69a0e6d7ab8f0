// The faults of a cluster that pass, and a way to let a bot's waits for them end at once.

import type { Fault } from "../../demo/cluster/faults.ts";
import type { Message } from "../../demo/slack/records.ts";
import { messageText } from "./chat.ts";
import type { JumpClock } from "./jump-clock.ts";
import type { BotEnv } from "./test-env.ts";

const message = 'Internal error occurred: failed calling webhook "check.example.com": context deadline exceeded';

export const webhookTimeout: Fault = {
  status: 500,
  body: JSON.stringify({ kind: "Status", status: "Failure", reason: "InternalError", code: 500, message }),
};

/** Moves the clock only while the bot is idle, so that no call times out by it. Returns the card's words. */
export async function advanceUntil(
  { testEnv, clock }: { readonly testEnv: BotEnv; readonly clock: JumpClock },
  card: Message,
  says: RegExp,
  stepMs = 2_000,
): Promise<string> {
  for (let jumps = 0; ; jumps += 1) {
    await testEnv.idle();
    const now = testEnv.slack.messages(card.channel).find(({ ts }) => ts === card.ts) ?? card;
    const text = `${now.text}\n${messageText(now)}`;
    if (says.test(text)) return text;
    if (jumps === 100) throw new Error(`the card never said ${says}: ${text}`);
    clock.jump(stepMs);
  }
}
