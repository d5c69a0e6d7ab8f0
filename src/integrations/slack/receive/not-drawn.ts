// Posts a notice that a plot could not be drawn, where the answer said that it would appear.
import { type Attachment, message } from "../../../core/messages/message.ts";
import type { Origin } from "../../../core/ports/surface.ts";
import type { FileDestination } from "../files.ts";
import { directMessageRetryMs, postOnce } from "../post.ts";
import { fit, messageBudget } from "../render/fit.ts";
import { sanitizeMessage } from "../sanitize.ts";
import type { SlackContext } from "./context.ts";

export async function sayNotDrawn(
  talk: SlackContext,
  { name, title }: Attachment,
  place: FileDestination & Pick<Origin, "deliveryKey">,
): Promise<void> {
  const says = `The plot “${title}” could not be drawn.`;
  const next = "Send the command again. If it fails again, the bot's admin finds the reason in its log.";
  const said = message(says, [{ kind: "text", icon: "warn", text: [`${says} ${next}`] }]);
  const key = `answer:${place.deliveryKey}:${name}:not-drawn`;
  await postOnce(talk, fit(sanitizeMessage(said), messageBudget), { ...place, key, forMs: directMessageRetryMs });
}
