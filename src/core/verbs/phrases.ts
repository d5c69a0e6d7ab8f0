// Defines how a verb declares the words that people use for it. CONTRIBUTING.md explains the samples' notation.

export interface Phrases {
  /** Arguments that these phrases imply, such as `--previous`. */
  readonly args?: string;
  /** Space-separated words, each of which means the command by itself. */
  readonly synonyms?: string;
  /** A phrase fits a sample if it has all of the sample's words, in any order. */
  readonly samples?: readonly string[];
  /** Samples that ask for a change although they are worded as a statement: “the incident is over”. */
  readonly statements?: readonly string[];
  /** Further words, and kinds of values or names in capitals, that may accompany a sample without changing its meaning. */
  readonly context?: string;
  /** The space-separated kinds of names that the verb takes, if its target does not define them. */
  readonly on?: string;
  /** The parameter that takes quoted text, or the words that nothing else explains. */
  readonly text?: string;
}

/** Verb → its phrases. A list has an entry for each meaning that implies other arguments. */
export type PhraseTable = Readonly<Record<string, Phrases | readonly Phrases[]>>;
