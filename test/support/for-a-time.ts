// Helpers for tests of edits that last for a time: making one, letting its time pass, and what people were told.

import type { Message } from "../../demo/slack/records.ts";
import { approve, messageText, requestIn, saysOf, sendCommand } from "./chat.ts";
import type { JumpClock } from "./jump-clock.ts";
import { advanceTime, withFastTime } from "./scenario-steps.ts";
import { ana, ben, type TestEnv } from "./test-env.ts";
import { cardSaying } from "./undo-if-worse.ts";

export function timedSteps(testEnv: TestEnv, clock: JumpClock) {
  const { slack } = testEnv;
  const say = (command: string, user = ana): Promise<string> => sendCommand(testEnv, user, command);
  const soon = (card: Message, text: RegExp): Promise<string> => withFastTime(clock, cardSaying(testEnv, card, text));
  const posted = (): readonly Message[] => [...slack.messages("#platform-approvals"), ...slack.messages("#general")];

  /** Returns the card. Ben approves if it asks for that. */
  async function start(command: string, user = ana): Promise<Message> {
    const answer = await say(command, user);
    const id = [...answer.matchAll(/r-[0-9a-z]{7}/g)].at(-1)?.[0] ?? requestIn(answer);
    const find = () => posted().find(({ text, threadTs }) => threadTs === undefined && text.endsWith(`(${id})`));
    const card = await slack.waitUntil(find, `the card of ${answer}`, 60_000);
    if (card.channel !== slack.channel("#platform-approvals")?.id) return card;
    await approve(testEnv, ben, await testEnv.card(saysOf(id, "waits to be approved")));
    return card;
  }

  return {
    say,
    soon,
    start,
    async run(command: string, user = ana): Promise<Message> {
      const card = await start(command, user);
      await cardSaying(testEnv, card, /Done and verified/);
      return card;
    },
    /** A jump during a post would end its time-out, and the message would be sent again. */
    async pass(ms: number): Promise<void> {
      await testEnv.idle();
      await advanceTime({ testEnv, clock }, ms);
    },
    /** The texts under a card that match. */
    told: (card: Message, text: RegExp): readonly string[] =>
      slack
        .messages(card.channel)
        .filter(({ threadTs }) => threadTs === card.ts)
        .map(messageText)
        .filter((line) => text.test(line)),
    /** Resolves with the first message that matches, in the approvals channel or in #general. */
    heard(text: RegExp): Promise<Message> {
      const find = () => posted().find((message) => text.test(messageText(message)));
      return withFastTime(clock, slack.waitUntil(find, text.source, 60_000)).catch((cause: unknown) => {
        const last = posted().toSorted((a, b) => Number(a.ts) - Number(b.ts));
        throw new Error([...last.slice(-3).map(messageText), ...testEnv.faults.slice(-3)].join("\n---\n"), { cause });
      });
    },
  };
}

/** The id of a card's own request. Its title may name another. */
export const ownId = ({ text }: Message): string => /\((r-[0-9a-z]{7})\)$/.exec(text)?.[1] ?? requestIn(text);
