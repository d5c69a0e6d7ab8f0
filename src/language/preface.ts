// Names the words before a mention in its answer. If they negate or ask, the answer offers no change.

import type { Preface, Reply } from "../core/ports/surface.ts";
import { asOffer, isRefusal, refuse } from "../core/refusal.ts";
import { typedLine } from "../core/text/one-line.ts";
import { isMessageOffer } from "../dispatch/message-offer.ts";
import { runsAfterAnyWords } from "../dispatch/prefaced-command.ts";
import { refusal } from "../dispatch/refused.ts";
import type { Verbs } from "../dispatch/resolve/parsed.ts";
import { isSafeToRepeat } from "./credentials.ts";
import { negations } from "./guessing/phrases/vocabulary.ts";
import { leftOutNote } from "./guessing/reply.ts";
import { withNote } from "./guessing/with-note.ts";
import { parse } from "./parse/parse.ts";
import { plainText } from "./parse/tokens.ts";

const maxShownLength = 300;

export function withPreface(reply: Reply, preface: Preface, verbs: Verbs): Reply {
  const mood = offersChange(reply, verbs) ? findMood(preface.text) : null;
  if (mood !== null) {
    const message = `The words before the mention read as ${mood}, so nothing was done.`;
    return refusal(
      asOffer(refuse("not-confirmed", message, "To run it, send a new message that begins with the mention.")),
    );
  }

  const note = formatLeftOut(preface);
  if (note === "" || reply.kind !== "message" || !isMessageOffer(reply)) return withNote(reply, note);

  // It decides whether to press the button, so it is no small print.
  const parts = reply.message.parts.toSpliced(1, 0, { kind: "text", text: [note] });
  return { ...reply, message: { ...reply.message, parts } };
}

function formatLeftOut({ text }: Preface): string {
  if (text === "") return "";
  if (!isSafeToRepeat(text)) return "Left out: the words before the mention.";
  return leftOutNote([typedLine(plainText(text), maxShownLength)]);
}

function offersChange(reply: Reply, verbs: Verbs): boolean {
  const isChange = (command: string): boolean => {
    const parsed = parse(command, verbs);
    return isRefusal(parsed) || !runsAfterAnyWords(parsed.action);
  };
  switch (reply.kind) {
    case "message":
      return isMessageOffer(reply);
    case "refusal":
      return reply.refusal.choices?.some(({ command }) => isChange(command)) ?? false;
    case "form":
      return isChange(reply.form.verb);
    case "nothing":
      return false;
  }
}

const otherNegation = /n['’]t$|^(?:cannot|nothing|nope|(?:do|does|did|ca|wo|is|should|would|could|must)nt)$/;

/** “Was”, “will” and “am” are also words of other languages, and “do” begins an order. So these need their subject. */
const questionStart =
  /^(?:(?:hi|hey|hello|so|and|but|ok|okay|btw|also|please) )*(?:who|what|whats|which|why|how|where|can|could|would|should|shall|did|does|any(?:one|body)|(?:is|are|am|was|were|will|do|has|have|may) (?:i|we|you|it|this|that|there|they|he|she|(?:some|any)(?:one|body)))\b/;

/** It only withholds the button. A negation that it does not know, as in another language, gets the offer. */
function findMood(slackText: string): "a negation" | "a question" | null {
  // Mentions, links and emoji have no words of the sentence.
  const text = slackText.replaceAll(/<[^<>]*>|:[a-z][\w+-]*:/g, " ").toLowerCase();
  const clauses = text.split(/[,.;:!\n–—]/).map((clause) => clause.match(/[\p{L}\d]+(?:['’-][\p{L}\d]+)*/gu) ?? []);

  if (clauses.flat().some((word) => negations.has(word) || otherNegation.test(word))) return "a negation";
  const asks = /[?？¿؟]/.test(text) || clauses.some((words) => questionStart.test(words.join(" ")));
  return asks ? "a question" : null;
}
