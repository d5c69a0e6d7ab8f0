// Sends the files of an answer after it. If Slack rejects a file, its text is posted in parts.

import { type Attachment, message } from "../../../core/messages/message.ts";
import type { Origin } from "../../../core/ports/surface.ts";
import { failureText, toFailure } from "../failure.ts";
import { type FileDestination, shareFileOnce, toUpload } from "../files.ts";
import { directMessageRetryMs, openDirectChannel, postOnce, retryOptions } from "../post.ts";
import { fileAsText } from "../render/file-as-text.ts";
import { type Fitted, fit, messageBudget } from "../render/fit.ts";
import { sanitizeMessage } from "../sanitize.ts";
import type { SlackContext } from "./context.ts";

/** Somebody is waiting for the file. After this time its text is posted in parts. */
const fileMs = 20_000;

type Place = FileDestination & Pick<Origin, "deliveryKey">;

/** Files of an answer for one person go into the direct messages with that person. */
export async function sendFiles(
  slack: SlackContext,
  fitted: Pick<Fitted, "attachments">,
  origin: Origin,
): Promise<void> {
  if (fitted.attachments.length === 0) return;
  const { account, deliveryKey } = origin;
  const channelId = await openDirectChannel(slack, account.userId);
  await shareFiles(slack, fitted, { channelId, threadTs: null, deliveryKey });
}

/** Throws when not even the parts could be posted. */
export async function shareFiles(
  slack: SlackContext,
  fitted: Pick<Fitted, "attachments">,
  place: Place,
): Promise<void> {
  for (const file of fitted.attachments) {
    const upload = await toUpload(slack, file);
    if (upload.isNotDrawn === true) {
      await reportNotDrawn(slack, file, place);
      continue;
    }
    try {
      await shareFileOnce(slack.clients.outbox, upload, { ...place, waitLimit: retryOptions(slack, fileMs, "a file") });
    } catch (error) {
      const why = failureText(toFailure(error));
      slack.log.warn("slack rejected a file: sending its text in parts", { file: file.name, why });
      await sendInParts(slack, file, { ...place, why });
    }
  }
}

async function sendInParts(
  slack: SlackContext,
  file: Attachment,
  place: Place & { readonly why: string },
): Promise<void> {
  for (const [index, part] of fileAsText(file, place.why).entries()) {
    const key = `answer:${place.deliveryKey}:${file.name}:${index}`;
    await postOnce(slack, fit(part, messageBudget), { ...place, key, forMs: directMessageRetryMs });
  }
}

/** Posts a notice that a plot could not be drawn, where the answer said that it would appear. */
async function reportNotDrawn(
  slack: SlackContext,
  { name, title }: Attachment,
  place: FileDestination & Pick<Origin, "deliveryKey">,
): Promise<void> {
  const text = `The plot “${title}” could not be drawn.`;
  const next = "Send the command again. If it fails again, the bot's admin finds the reason in its log.";
  const notice = message(text, [{ kind: "text", icon: "warn", text: [`${text} ${next}`] }]);
  const key = `answer:${place.deliveryKey}:${name}:not-drawn`;
  await postOnce(slack, fit(sanitizeMessage(notice), messageBudget), { ...place, key, forMs: directMessageRetryMs });
}
