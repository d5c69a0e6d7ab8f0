// Withholds the changes that a refusal suggests for a question or a negation, whichever reader of the line found them.

import { commandsIn, usagePart } from "../../core/hint.ts";
import type { NamedQuery } from "../../core/named/query.ts";
import { sqlVerb } from "../../core/records/sql.ts";
import { asOffer, hintOf, isOffer, isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { verbWord } from "../../core/verbs/verb-aliases.ts";
import type { Parsed } from "../../dispatch/resolve/parsed.ts";
import type { TypedCommand } from "../parse/next-command.ts";
import { parse } from "../parse/parse.ts";
import { proseParam } from "../parse/prose.ts";
import { maskQuoted, splitAtBecause } from "../parse/quoted.ts";
import { plainText } from "../parse/tokens.ts";
import { isRetracted } from "./phrases/asks-for-change.ts";
import { detectMood } from "./phrases/mood.ts";
import { withPlainWording } from "./phrases/plain-wording.ts";
import { readWords, type Word } from "./phrases/sentence.ts";
import { interrogatives } from "./phrases/vocabulary.ts";
import { toChoices } from "./reply.ts";

/** Longer text was pasted. */
const maxLength = 400;

export function withoutUnorderedChange(typed: TypedCommand, refusal: Refusal, queries: readonly NamedQuery[]): Refusal {
  const { text, parsed, verbs } = typed;
  if (text.length > maxLength || (!isRefusal(parsed) && proseParam(parsed.action) !== null)) return refusal;
  const words = readOwnWords(text);
  const isAboutRead = isRefusal(parsed) ? interrogatives.has(words[0]?.text ?? "") : parsed.action.kind === "read";
  // The refusal of a read may advise a change, which is no guess at what was meant.
  if (isAboutRead && !isOffer(refusal)) return refusal;
  const suggested = [...(refusal.choices ?? []).map(({ command }) => command), ...commandsIn(hintOf(refusal))];
  const [change] = suggested
    .map((command) => parse(command, verbs))
    .flatMap((command) => (isRefusal(command) || !takesEffect(command, queries) ? [] : [command]));
  if (change === undefined) return refusal;
  const verb = verbWord(change.action.name);
  const mood = isQuestion(words) ? "a question" : isNegated(words, verb) ? "a negation" : null;
  const usage = usagePart(`help ${verb}`);
  const isFromLeftOver = dropsWords(parsed, refusal) || (change.typed.target ?? change.typed.database) === "the";
  if (mood === null) return isFromLeftOver ? refuse(refusal.code, refusal.message, usage) : refusal;
  const message = `That reads as ${mood}, so nothing was requested.`;
  const hint = ["If you want the change, write it as an order.", usage];
  return asOffer(refuse(refusal.code, message, hint, toChoices([`help ${verb}`])));
}

/** In “run date in my pod”, a sentence stands in place of the values. So its second word is no name to correct. */
const dropsWords = (parsed: Parsed | Refusal, refusal: Refusal): boolean =>
  !isOffer(refusal) &&
  refusal.code === "no-such-target" &&
  !isRefusal(parsed) &&
  /^[^= ]+(?: |$)/.test(parsed.typed.values ?? "");

/** The reason and the text after `--` may say anything. */
function readOwnWords(slackText: string): readonly Word[] {
  const [text] = splitAtBecause(withPlainWording(plainText(slackText)));
  return readWords(text.slice(0, / -- /.exec(maskQuoted(text))?.index).replace(/ +\?/g, "?"));
}

function takesEffect({ action, typed, dryRun }: Parsed, queries: readonly NamedQuery[]): boolean {
  const isReadQuery =
    action.name === sqlVerb && queries.some(({ name, kind }) => name === typed.query && kind === "read");
  return action.kind !== "read" && !dryRun && !isReadQuery;
}

/** “Can you restart it?” is an order, and so is the second half of “drain it? cordon it”. */
function isQuestion(words: readonly Word[]): boolean {
  const moods = [...Map.groupBy(words, ({ clause }) => clause).values()].map(detectMood);
  const said = moods.filter((mood) => mood.words.length > 0);
  return said.length > 0 && said.every(({ kind }) => kind !== "plain" && kind !== "wish");
}

/** The negation must stand with the verb itself: “don't deploy today” orders a freeze. */
function isNegated(words: readonly Word[], verb: string): boolean {
  const at = words.findLastIndex(({ text }) => text === verb.split(" ")[0]);
  if (at === -1) return false;
  const clause = words.filter((word) => word.clause === words[at]?.clause);
  const text = clause.map((word) => word.text || "#").join(" ");
  // In “scale it to 6 not 4”, only a value is negated. A name such as not-found negates nothing.
  return /(?<!\S)(?:not|never|nothing|no need|no wait)(?!\S| (?:to )?#)/.test(text) || isRetracted(words.slice(at));
}
