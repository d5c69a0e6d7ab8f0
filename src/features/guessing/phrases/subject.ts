// Finds what an order takes from the remark before it, as in “run 102 is flaky, rerun it”.

import type { Phrase } from "./candidate.ts";
import type { Match } from "./samples.ts";
import { isAlertName, type Word } from "./sentence.ts";

const predicate = "is|was|has|keeps|looks|seems|got|went|failed|died|broke|hangs|needs";
const remarkAndOrder = new RegExp(
  String.raw`^(?<subject>(?:[\w./:-]+ ){1,4}?)(?:${predicate}) [^"]*?[,;.] (?:[a-z']+ ){1,4}(?<pronoun>it)(?![\w'-])`,
  "di",
);

/** These name no single thing. */
const noSubject =
  /\b(?:it|this|that|there|i|we|he|she|who|what|why|how|if|when|not?|\w+(?:thing|body|one)|and|or)\b(?!-)/i;

/** “Run 102 is flaky, rerun it” becomes “it is flaky, rerun Run 102”. Returns null for any other form. */
export function withSubjectForPronoun(text: string): string | null {
  const found = remarkAndOrder.exec(text);
  const subject = found?.groups?.subject?.trim();
  const [from, to] = found?.indices?.groups?.pronoun ?? [];
  if (subject === undefined || noSubject.test(subject) || /\bbecause\b/i.test(text.slice(0, from))) return null;
  return `it${text.slice(subject.length, from)}${subject}${text.slice(to)}`;
}

const absence = /\b(?:off|away|out|vacation|holiday|leave)\b[^,;.]* for (?:the )?$/i;

const pronouns: readonly (readonly [RegExp, (word: Word) => boolean])[] = [
  [/^it$/, isAlertName],
  [/^(?:his|her)$/, ({ value }) => value?.kind === "PERSON"],
];

/** True for the value in “we know of DiskFilling, mute it” and in “I'm off for a week, @ben covers my approvals”. */
export function isGivenByRemark(word: Word, { words, text }: Phrase, { cues, intent }: Match): boolean {
  if (intent.parsed.action.name === "delegate") return absence.test(text.slice(0, word.from));
  const order = words.filter(({ clause }) => clause === cues[0]?.clause && clause > word.clause);
  return pronouns.some(
    ([pronoun, fits]) =>
      fits(word) && words.filter(fits).length === 1 && order.some((other) => pronoun.test(other.text)),
  );
}
