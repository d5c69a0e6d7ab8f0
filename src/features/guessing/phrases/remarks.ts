// Decides what a change may take from the other clauses of its sentence.

import type { Phrase } from "./candidate.ts";
import type { Mention } from "./mentions.ts";
import type { Match } from "./samples.ts";
import { isAlertName, type Word } from "./sentence.ts";

const ownAbsence =
  /(?:^|\b(?:i'?m|i am|i'll be|i will be) )(?:off|away|out|on (?:vacation|holiday|leave))\b[^,;.]* for (?:the )?$/i;

/** In “I'm off for a week, @ben covers my approvals”, the remark has the length. */
export const isOwnAbsence = (word: Word, { text }: Phrase): boolean => ownAbsence.test(text.slice(0, word.from));

const pronouns: readonly (readonly [RegExp, (word: Word) => boolean])[] = [
  [/^it$/, isAlertName],
  [/^(?:his|her)$/, ({ value }) => value?.kind === "PERSON"],
];

/** True for the alert in “we know of DiskFilling, mute it”. It must be the only one, and in the clause before the order. */
export function isMeantByPronoun(word: Word, { words }: Phrase, { cues }: Match): boolean {
  const order = words.filter(({ clause }) => clause === cues[0]?.clause && clause === word.clause + 1);
  return pronouns.some(
    ([pronoun, fits]) =>
      fits(word) && words.filter(fits).length === 1 && order.some((other) => pronoun.test(other.text)),
  );
}

/** Returns the words between a name and the end of its clause. */
export const saidAbout = ({ words: name }: Mention, words: readonly Word[]): string =>
  words
    .filter(({ clause, from }) => clause === name[0]?.clause && from > (name.at(-1)?.from ?? 0))
    .map(({ text }) => text)
    .join(" ");

/** In “node-1 is fine but node-2 is bad, drain it”, the first is not meant. */
export function withoutHealthy(mentions: readonly Mention[], words: readonly Word[]): readonly Mention[] {
  const isHealthy = (mention: Mention): boolean =>
    /^(?:is|looks|seems) (?:fine|ok|okay|healthy|good|green)(?: now| again)?$/.test(saidAbout(mention, words));
  const isSameKind = (a: Mention, b: Mention): boolean => a.names.some(({ kind }) => kind === b.names[0]?.kind);
  return mentions.filter(
    (mention) => !isHealthy(mention) || !mentions.some((other) => !isHealthy(other) && isSameKind(mention, other)),
  );
}
