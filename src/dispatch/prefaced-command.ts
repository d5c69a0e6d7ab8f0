// Offers a command as a button if other words stand before its mention, since they may change what was meant.

import type { CommandInput, Reply } from "../core/ports/surface.ts";
import type { AnyAction } from "../core/verbs/action.ts";
import type { Deps } from "./deps.ts";
import { formatDelay } from "./late-command.ts";
import { commandShown, offerMessage } from "./message-offer.ts";
import type { Parsed } from "./resolve/parsed.ts";

/** A read changes nothing, and in an emergency `halt` must work however it is said. */
export const runsAfterAnyWords = ({ kind, name }: AnyAction): boolean => kind === "read" || name === "halt";

/** Returns null if the words before the mention don't hold the command back. `language/preface.ts` adds them to the offer. */
export async function offerIfPrefaced(deps: Deps, input: CommandInput, { action }: Parsed): Promise<Reply | null> {
  const { preface, late } = input.origin;
  if (preface === undefined || runsAfterAnyWords(action)) return null;
  // The button was pressed. `offerIfLate` checks its token.
  if (late !== undefined && "token" in late) return null;

  const delay = late === undefined ? "" : `, and ${formatDelay(late.ageMs)}`;
  const text = [
    `Nothing was done, because the mention does not begin your message${delay}. Do you want `,
    ...commandShown(deps, input),
    "?",
  ];
  return offerMessage(deps, input, { messageId: preface.messageId, text });
}
