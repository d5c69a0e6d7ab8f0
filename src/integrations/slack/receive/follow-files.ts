// The files that an answer names: sent after it, and where Slack takes none, their text in parts.

import { type Attachment, type Message, message } from "../../../core/message.ts";
import type { Origin } from "../../../core/ports/surface.ts";
import { failureOf, failureText } from "../failure.ts";
import { type FilePlace, shareFileOnce, uploadOf } from "../files.ts";
import { directChannelOf, directlyMs, patienceOf, postOnce } from "../post.ts";
import { type Fitted, fit, messageRoom } from "../render/fit.ts";
import { sayNotDrawn } from "./not-drawn.ts";
import type { Talk } from "./talk.ts";

/** Somebody waits for what the answer names: after this it comes in parts. */
const fileMs = 20_000;

type Place = FilePlace & Pick<Origin, "deliveryKey">;

/** Files of an answer for one person go into the direct messages with that person. */
export async function sendFiles(talk: Talk, fitted: Pick<Fitted, "attachments">, origin: Origin): Promise<void> {
  if (fitted.attachments.length === 0) return;
  const { account, deliveryKey } = origin;
  const channelId = await directChannelOf(talk, account.userId);
  await shareFiles(talk, fitted, { channelId, threadTs: null, deliveryKey });
}

/** Throws when not even the parts could be posted. */
export async function shareFiles(talk: Talk, fitted: Pick<Fitted, "attachments">, place: Place): Promise<void> {
  for (const file of fitted.attachments) {
    const upload = await uploadOf(talk, file);
    if (upload.isNotDrawn === true) {
      await sayNotDrawn(talk, file, place);
      continue;
    }
    try {
      await shareFileOnce(talk.clients.outbox, upload, { ...place, patience: patienceOf(talk, fileMs, "a file") });
    } catch (error) {
      const why = failureText(failureOf(error));
      talk.log.warn("slack rejected a file: sending its text in parts", { file: file.name, why });
      await sayInParts(talk, file, { ...place, why });
    }
  }
}

/** Slack takes one message a second and channel; more than this many nobody reads there. */
const partsMost = 20;
const partChars = 8_000;

async function sayInParts(talk: Talk, file: Attachment, place: Place & { readonly why: string }): Promise<void> {
  const { parts, rest } = inParts(file.text);
  const said = [
    beginning(file, { count: parts.length, why: place.why, rest }),
    ...parts.map((text, index) =>
      message(`${file.name}, part ${index + 1} of ${parts.length}`, [{ kind: "code", text }]),
    ),
  ];
  for (const [index, part] of said.entries()) {
    const key = `answer:${place.deliveryKey}:${file.name}:${index}`;
    await postOnce(talk, fit(part, messageRoom), { ...place, key, forMs: directlyMs });
  }
}

function beginning(
  file: Attachment,
  { count, why, rest }: { readonly count: number; readonly why: string; readonly rest: number },
): Message {
  const follows = `Slack rejected the file ${file.name} (${why}). Its text follows in ${count === 1 ? "one message" : `${count} messages`}.`;
  const missing =
    rest === 0
      ? ""
      : ` The last ${rest} characters are missing. Request less, or send the command again to get the file.`;
  return message(`${file.name} comes as text`, [{ kind: "text", icon: "warn", text: [`${follows}${missing}`] }]);
}

/** Cut at the ends of lines where there are any, each part small enough for one message; `rest` is what is left out. */
export function inParts(text: string): { readonly parts: readonly string[]; readonly rest: number } {
  const parts: string[] = [];
  let from = 0;
  while (from < text.length && parts.length < partsMost) {
    const end = endOfPart(text, from);
    parts.push(text.slice(from, end).replace(/\n$/, ""));
    from = end;
  }
  return { parts, rest: text.length - from };
}

function endOfPart(text: string, from: number): number {
  let chars = partChars;
  // What is escaped takes more room than it has characters.
  while (chars > 1 && !fitsWhole(text.slice(from, from + chars))) chars = Math.floor(chars / 2);
  if (from + chars >= text.length) return text.length;
  const lineEnd = text.lastIndexOf("\n", from + chars - 1);
  if (lineEnd > from) return lineEnd + 1;
  // No pair of surrogates is cut in two.
  const isPair = /[\uD800-\uDBFF]/.test(text.charAt(from + chars - 1)) && chars > 1;
  return from + chars - (isPair ? 1 : 0);
}

function fitsWhole(text: string): boolean {
  return fit(message("part", [{ kind: "code", text }]), messageRoom).attachments.length === 0;
}
