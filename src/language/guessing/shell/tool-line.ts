// Translates a command of a pasted text ahead of the parser: to decline it, or for its button.

import { joinLines } from "../../../core/hint.ts";
import { type Choice, hintOf, isRefusal, type Refusal, withHint } from "../../../core/refusal.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import type { Verbs } from "../../../dispatch/resolve/parsed.ts";
import { commandLine, parse } from "../../parse/parse.ts";
import { hasValidArgs } from "../../parse/positional-args.ts";
import { plainText, tokenize } from "../../parse/tokens.ts";
import { type Translated, translate } from "../../parse/tools/translate.ts";
import { splitPipe } from "../../pipes/split.ts";
import { generateManifest } from "../manifests/generate.ts";
import { offerNearest, quote, toChoices } from "../reply.ts";
import { withBlanksFilled } from "./blanks.ts";
import { readShellLine } from "./read.ts";

interface Context {
  readonly verbs: Verbs;
  readonly now: number;
  /** The sentence about `countersign ops`, or "". */
  readonly terminal: string;
}

function wordsOf(slackText: string, verbs: Verbs): readonly string[] {
  const words = tokenize(commandLine(slackText, verbs));
  return isRefusal(words) ? [] : words;
}

/** Nobody should fill in a value, least of all a password, for a line that is declined with any value. */
export function checkNotDeclined(slackText: string, { verbs, now }: Context): Refusal | null {
  const line = readShellLine(withBlanksFilled(slackText), now);
  if (line === null || isRefusal(line)) return null;
  const translated = translate(wordsOf(line.text, verbs), verbs, now);
  return translated?.isFinal === true ? offerNearest(translated) : null;
}

/** A translated change is requested only from a button that shows it. So that is the first button, and not a second. */
export function withTranslatedButtons(offer: Refusal, context: Context): Refusal {
  const buttons = (offer.choices ?? []).map((choice) => translateButton(choice, context));
  const terminal = buttons.some(({ worksInTerminal }) => worksInTerminal) ? context.terminal : "";
  const hint = joinLines([hintOf(offer), ...buttons.map(({ note }) => note), terminal]);
  return withHint(hint, { ...offer, choices: buttons.map(({ choice }) => choice) });
}

type Button = Pick<Translated, "note" | "worksInTerminal"> & { readonly choice: Choice };

function translateButton(typed: Choice, context: Context): Button {
  const change = translateChange(typed.command, context);
  const [choice] = toChoices(change === null ? [] : [change.command]);
  if (change === null || choice === undefined) return { choice: typed, note: "" };

  const note = change.note && `${quote([typed.label])}: ${change.note}`;
  return { choice, note, worksInTerminal: change.worksInTerminal };
}

/** Returns null for a read, for a line that fills in a form, and for one that is the bot's own command too. */
function translateChange(slackText: string, { verbs, now }: Context): Translated | null {
  const line = readShellLine(slackText, now);
  const isPlain = line !== null && !isRefusal(line) && line.text === slackText && splitPipe(slackText, verbs) === null;
  if (!isPlain || generateManifest(plainText(slackText), verbs) !== null) return null;

  const asTyped = parse(slackText, verbs);
  if (!isRefusal(asTyped) && hasValidArgs(asTyped.action, asTyped.typed)) return null;

  const translated = translate(wordsOf(slackText, verbs), verbs, now);
  if (translated === null || translated.isInstead || translated.workload !== undefined) return null;
  const parsed = parse(escapedText(translated.command), verbs);
  return isRefusal(parsed) || parsed.action.kind === "read" ? null : translated;
}
