// Maps between the word that people type for a verb and its older name in policies, requests and the audit log.
// Both are accepted.

import { promotionVerb } from "./verb-names.ts";

const typedNames: ReadonlyMap<string, string> = new Map([
  ["temp", "temporary"],
  ["fetch", "kubeconfig"],
]);

/** Whether the verb still works but has a replacement, which help names instead. */
export const isReplaced = (name: string): boolean => name === "done";

/** The word for a verb's name. */
export const verbWord = (name: string): string => typedNames.get(name) ?? name;

/** The word with which people's commands begin. Unlike `verbWord`, it may be the name of another verb. */
export const typedVerbWord = (name: string): string => (name === promotionVerb ? "promote" : verbWord(name));

/** The verb's name for a word, which may be the name itself. */
export const resolveVerbName = (word: string): string =>
  [...typedNames].find(([, typed]) => typed === word)?.[0] ?? word.replace(/^follow-up(?=s?$)/, "followup");

/** Returns the verb words that are shown to people, without replaced verbs. */
export const shownVerbWords = (names: Iterable<string>): readonly string[] =>
  [...names].filter((name) => !isReplaced(name)).map(verbWord);
