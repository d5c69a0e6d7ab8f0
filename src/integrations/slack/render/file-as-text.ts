// Splits the text of a file into messages, for when Slack rejects the file.
import { type Attachment, type Message, message } from "../../../core/messages/message.ts";
import { fit, messageBudget } from "./fit.ts";

/** Slack accepts one message per second and channel, and nobody would read more messages than this. */
const maxParts = 20;
const partChars = 8_000;

/** The first message says what happened; `why` is Slack's code. */
export function fileAsText(file: Attachment, why: string): readonly Message[] {
  const { parts, rest } = file.isLog === true ? lastParts(file.text) : splitIntoParts(file.text);
  const notice = `Slack rejected the file ${file.name} (${why}). Its text follows in ${parts.length === 1 ? "one message" : `${parts.length} messages`}.`;
  const missing =
    rest === 0
      ? ""
      : ` The ${file.isLog === true ? "first" : "last"} ${rest} characters are missing. Request less, or send the command again to get the file.`;
  return [
    message(`${file.name} comes as text`, [{ kind: "text", icon: "warn", text: [`${notice}${missing}`] }]),
    ...parts.map((text, index) =>
      message(`${file.name}, part ${index + 1} of ${parts.length}`, [{ kind: "code", text }]),
    ),
  ];
}

/** Splits at line ends where possible, into parts that each fit one message. `rest` counts the characters left out. */
export function splitIntoParts(text: string): { readonly parts: readonly string[]; readonly rest: number } {
  const parts: string[] = [];
  let from = 0;
  while (from < text.length && parts.length < maxParts) {
    const end = endOfPart(text, from);
    parts.push(text.slice(from, end).replace(/\n$/, ""));
    from = end;
  }
  return { parts, rest: text.length - from };
}

/** Like `splitIntoParts`, but leaves out the beginning. */
function lastParts(text: string): ReturnType<typeof splitIntoParts> {
  let from = Math.max(0, text.length - maxParts * partChars);
  for (;;) {
    // Begins at the start of a line, if one is near.
    const lineEnd = from === 0 ? -1 : text.slice(from - 1, from + partChars).indexOf("\n");
    from += Math.max(0, lineEnd);
    const { parts, rest } = splitIntoParts(text.slice(from).toWellFormed());
    if (rest === 0) return { parts, rest: from };
    from += Math.min(rest, Math.ceil((text.length - from) / 2));
  }
}

function endOfPart(text: string, from: number): number {
  let chars = partChars;
  // Escaped text is longer than the original.
  while (chars > 1 && !fitsWhole(text.slice(from, from + chars))) chars = Math.floor(chars / 2);
  if (from + chars >= text.length) return text.length;
  const lineEnd = text.lastIndexOf("\n", from + chars - 1);
  if (lineEnd > from) return lineEnd + 1;
  // No pair of surrogates is cut in two.
  const isPair = /[\uD800-\uDBFF]/.test(text.charAt(from + chars - 1)) && chars > 1;
  return from + chars - (isPair ? 1 : 0);
}

function fitsWhole(text: string): boolean {
  return fit(message("part", [{ kind: "code", text }]), messageBudget).attachments.length === 0;
}
