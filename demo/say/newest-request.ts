// Puts the id of the newest request into a step of `npm run say`, since ids differ from run to run.
import type { Message } from "../slack/records.ts";

const placeholder = /\br-newest\b/g;
/** How the first line of a card ends. */
const idOfCard = /\((r-\w+)\)$/;

/** `messages` are the bot's, oldest first. Throws a sentence where there is no request. */
export function withNewestId(text: string, messages: readonly Pick<Message, "text">[]): string {
  return text.replace(placeholder, () => {
    // A card that is shown again does not make its request the newest.
    const ids = new Set(messages.flatMap((message) => idOfCard.exec(message.text)?.[1] ?? []));
    const newest = [...ids].at(-1);
    if (newest === undefined) throw new Error("No request has a card yet, so r-newest stands for none.");
    return newest;
  });
}
