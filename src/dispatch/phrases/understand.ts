// Finds the commands that a phrase in ordinary English stands for. Pure: the names come from the caller.

import type { KnownName } from "../names/name.ts";
import type { Verbs } from "../parse/parsed.ts";
import { findMentions } from "./mentions.ts";
import { minScore, type Reading, readingsOf } from "./reading.ts";
import { splitRepetition } from "./repetition.ts";
import { indexSamples, type SampleIndex } from "./samples.ts";
import { readSentence } from "./sentence.ts";

export interface Understood {
  /** The likeliest first. Empty if nothing fits. */
  readonly commands: readonly string[];
  readonly isSure: boolean;
  /** The first command explains every word. */
  readonly isExplained: boolean;
  /** The words for which it was chosen, other than names and values. */
  readonly cues: readonly string[];
  /** A change that the phrase would be without its typo. It is named, and never offered. */
  readonly ifTypo: string | null;
}

/** Longer text is no phrase but a paste. */
export const maxPhraseLength = 400;

/** A command that scores this much less than the best is not offered. */
const maxBehind = 0.5;
/** A command that scores this much more than the next one is taken to be meant. */
const clearLead = 0.15;

/** It asks for no read either. */
const forbids =
  /^\W*(?:(?:please|pls|ok|no),? )?(?:do not|don'?t|never|no need|let'?s not|hold off)\b(?! (?:know|understand|see|get|think))/i;

const indexes = new WeakMap<Verbs, SampleIndex>();

function indexOf(verbs: Verbs): SampleIndex {
  const index = indexes.get(verbs) ?? indexSamples(verbs);
  indexes.set(verbs, index);
  return index;
}

interface Known {
  readonly verbs: Verbs;
  readonly names: readonly KnownName[];
  readonly imagesOf: (name: KnownName) => readonly string[];
  /** False for a verb whose outside system is not configured. */
  readonly isOffered: (verb: string) => boolean;
}

export function understand(text: string, known: Known): Understood {
  // A quotation is somebody else's words.
  if (text.startsWith(">")) return nothing;
  const repeated = splitRepetition(text);
  const [once] = repeated === null ? [] : readingsFor(repeated.rest, known);
  if (once?.isComplete && !once.isRead && !once.isMisspelled && !/"| because /.test(once.command))
    return {
      ...nothing,
      commands: [`schedule "${once.command}" ${repeated?.when}`],
      isSure: true,
      isExplained: true,
      cues: once.cues,
    };
  const readings = readingsFor(text, known);
  const [best, next] = readings;
  if (best === undefined) return nothing;
  if (isTypoOfChange(best)) return { ...nothing, ifTypo: best.isWhole && best.isComplete ? best.command : null };
  const close = readings.filter((one) => !isTypoOfChange(one) && best.score - one.score <= maxBehind);
  // Of two reads that fit as well, either answers the question.
  const isClear =
    next === undefined ||
    best.score - next.score >= clearLead ||
    (best.isRead && next.isRead && verbOf(best) !== verbOf(next));
  return {
    commands: close.map(({ command }) => command),
    isSure: isClear && (best.isWhole || !best.isRead),
    isExplained: best.isExplained,
    cues: best.cues,
    ifTypo: null,
  };
}

const nothing: Understood = { commands: [], isSure: false, isExplained: false, cues: [], ifTypo: null };

/** The best first, and each command once. */
function readingsFor(text: string, { verbs, names, imagesOf, isOffered }: Known): readonly Reading[] {
  const { isKnownWord, find } = indexOf(verbs);
  const sentence = readSentence(text);
  const mentions = findMentions(sentence.words, names, isKnownWord);
  const phrase = { ...sentence, verbs, mentions, imagesOf, isKnownWord };
  const all = find(sentence.words, mentions)
    .filter(({ intent }) => isOffered(intent.parsed.action.name))
    .flatMap((match) => readingsOf(match, phrase))
    .filter(
      ({ score, isRead }) =>
        score >= minScore && !(isRead && forbids.test(text) && !/\b(?:just|only|instead)\b/.test(text)),
    )
    .toSorted((a, b) => Math.round((b.score - a.score) * 100) || b.rank - a.rank);
  return all.filter((one, at) => all.findIndex(({ command }) => command === one.command) === at);
}

const isTypoOfChange = ({ isRead, isMisspelled }: Reading): boolean => isMisspelled && !isRead;
const verbOf = ({ command }: Reading): string => command.split(" ")[0] ?? "";
