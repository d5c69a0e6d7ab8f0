// Offers the command of a message as a button that works once, for its author, while the message is unchanged.

import { hash } from "node:crypto";
import { code, type Text } from "../core/messages/message.ts";
import { notice } from "../core/messages/notice.ts";
import type { CommandInput, Reply } from "../core/ports/surface.ts";
import { refuse } from "../core/refusal.ts";
import { typedLine } from "../core/text/one-line.ts";
import { hourMs } from "../core/time/duration.ts";
import { markDelivery } from "./dedupe.ts";
import type { Deps } from "./deps.ts";
import { refusal } from "./refused.ts";

const offerMs = hourMs;
const maxShownLength = 400;

export function commandShown(deps: Deps, { text, document }: CommandInput): Text {
  const command = code(typedLine(deps.language.decode(text), maxShownLength));
  return document === null ? [command] : [command, " and its attachment"];
}

/** The message counts as handled from here on, so neither a repeat nor an edit runs it. */
export async function offerMessage(
  { store, clock, random }: Deps,
  input: CommandInput,
  { messageId, text }: { readonly messageId: string; readonly text: Text },
): Promise<Reply> {
  // Anybody with the bot's token can forge a button, but can't read this one: only its recipient sees it.
  const token = Buffer.from(random(16)).toString("hex");
  const isFirst = await store.transact(
    async (tx) =>
      (await markDelivery(tx, input.origin.deliveryKey, clock)) &&
      tx.seen.mark(offerKey(input, token), clock.now() + offerMs),
  );
  if (!isFirst) return { kind: "nothing" };

  const button = { action: "run-late", label: "Run it now", value: `${messageId}:${token}` } as const;
  return { kind: "message", message: notice("wait", text, [button]), audience: "asker" };
}

export const isMessageOffer = (reply: Reply): boolean =>
  reply.kind === "message" &&
  reply.message.parts.some(
    (part) => part.kind === "buttons" && part.buttons.some(({ action }) => action === "run-late"),
  );

/** Uses up the offer. Returns null if the command may run. */
export async function useOffer({ store }: Deps, input: CommandInput, token: string): Promise<Reply | null> {
  const wasOpen = await store.transact((tx) => tx.seen.forget(offerKey(input, token)));
  return wasOpen ? null : refusal(staleOffer);
}

/** An offer holds for one person, one place, and exactly what was sent. */
function offerKey({ origin: { account, channelId, preface }, text, document }: CommandInput, token: string): string {
  const sent = [token, account.userId, channelId, text, document?.text];
  if (preface !== undefined) sent.push(preface.text);
  return `late:${hash("sha256", JSON.stringify(sent))}`;
}

const staleOffer = refuse(
  "not-confirmed",
  "This button was already used, is over an hour old, or its message was edited.",
  "If you still want the command, send it again.",
);
