// Decides what a change may take from the other clauses of its sentence.

import type { Candidate, Phrase } from "./candidate.ts";
import { isEnvironment, type Mention } from "./mentions.ts";
import { type Match, withClasses } from "./samples.ts";
import { isAlertName, type Word } from "./sentence.ts";
import { negations } from "./vocabulary.ts";

const ownAbsence =
  /(?:^|\b(?:i'?m|i am|i'll be|i will be) )(?:off|away|out|on (?:vacation|holiday|leave))(?: sick| of (?:the )?office)? for (?:the )?$/i;

/** In “I'm off for a week, @ben covers my approvals”, the remark has the length, unless the order has its own. */
export const isOwnAbsence = (word: Word, { text }: Phrase): boolean =>
  ownAbsence.test(text.slice(0, word.from)) && !/\b(?:until|till?|for (?!me\b))/i.test(text.slice(word.to));

/** True for the alert in “we know of DiskFilling, mute it”. It must be the only one, and in the clause before the order. */
export function isMeantByPronoun(word: Word, { words, mentions }: Phrase, { cues, intent }: Match): boolean {
  const order = words.filter(({ clause }) => clause === cues[0]?.clause && clause === word.clause + 1);
  const isMeant = (pronoun: RegExp, fits: (word: Word) => boolean): boolean =>
    fits(word) && words.filter(fits).length === 1 && order.some(({ text }) => pronoun.test(text));
  // In “@ana is away, delegate her approvals to me”, she gets nothing.
  if (intent.parsed.action.name === "unlink") return isMeant(/^(?:his|her)$/, ({ value }) => value?.kind === "PERSON");
  // “DiskFilling on node-1” is less than every DiskFilling.
  const isNarrowed = mentions.some((mention) => clauseOf(mention) === word.clause && mention.names.length > 0);
  return !isNarrowed && isMeant(/^it$/, isAlertName);
}

const clauseOf = ({ words }: Mention): number | undefined => words[0]?.clause;

const isCluster = (mention: Mention): boolean =>
  isEnvironment(mention) || mention.names.some(({ kind }) => kind === "cluster");

/** Whether the remarks leave open where, when or to what a change is meant. */
export const restsOnUnclearRemark = (candidate: Candidate): boolean =>
  hasUnclearTarget(candidate) || hasUnclearPlace(candidate) || followsOtherWork(candidate);

/** In “we rolled back cart, search is still broken, roll it back”, no grammar knows which is meant. */
function hasUnclearTarget({ named: { target }, match: { cues }, phrase: { words, mentions } }: Candidate): boolean {
  const order = cues[0]?.clause;
  if (target === null || order === undefined || clauseOf(target) === order) return false;
  if (words.some(({ clause, text }) => clause === order && /^(?:them|both|their|those|these)$/.test(text)))
    return false;
  const isRival = (other: Mention): boolean =>
    other.literal !== target.literal &&
    !other.isAlsoWord &&
    !other.isExcluded &&
    (clauseOf(other) ?? order) < order &&
    other.names.some(({ kind }) => kind === target.names[0]?.kind);
  // In “cart is fine but redis is down”, the bot may not know the other name.
  const remark = words.filter(({ clause }) => clause === clauseOf(target));
  const goesOn = words.some(
    ({ text, from, clause }) => text === "but" && from > (remark[0]?.from ?? 0) && clause < order,
  );
  return mentions.some(isRival) || (goesOn && saysWell(remark));
}

/** “It works in staging” and “we restarted cart in staging” do not say where the next order is meant. */
function hasUnclearPlace({ named, match: { cues }, phrase: { words, mentions } }: Candidate): boolean {
  const order = cues[0]?.clause;
  const place = named.mentions.find((mention) => isCluster(mention) && clauseOf(mention) !== order);
  if (place === undefined || order === undefined) return false;
  const isRival = (other: Mention): boolean =>
    isCluster(other)
      ? other.literal !== place.literal
      : clauseOf(other) === clauseOf(place) &&
        other.literal !== named.target?.literal &&
        !other.isAlsoWord &&
        other.names.some(({ kind }) => kind !== "namespace");
  return mentions.some(isRival) || saysWell(words.filter(({ clause }) => clause === clauseOf(place)));
}

const saysWell = (clause: readonly Word[]): boolean =>
  clause.some(({ stem }) => withClasses(stem).includes("WELL")) && !clause.some(({ text }) => negations.has(text));

/** In “let the migration finish and then restart cart”, the restart waits for something that the bot can't see. */
function followsOtherWork({ match: { cues }, phrase: { text } }: Candidate): boolean {
  const before = text.slice(0, cues[0]?.from ?? 0);
  return /\b(?:let (?!us\b)|(?:i|we)(?: will|'ll) ).*\bthen (?:please )?$/i.test(before);
}
