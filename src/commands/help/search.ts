// Searches the verbs by their names, summaries, synonyms and flags.

import MiniSearch from "minisearch";
import type { VerbEntry } from "../../core/ports/requests.ts";
import { stem } from "../../core/text/stem.ts";

const maxFound = 8;
/** A verb with less than this share of the best score is left out. */
const minShare = 0.15;

const stopWords = /^(?:a|an|the|to|of|in|on|for|with|and|or|i|me|my|is|it|do|how|can|what|about)$/;

/** Returns the best match first. The index is built each time, since verbs differ by person and searches are rare. */
export function searchVerbs(verbs: readonly VerbEntry[], text: string): readonly VerbEntry[] {
  const index = new MiniSearch({
    fields: ["word", "summary", "keywords", "group", "flags"],
    processTerm: (term) =>
      stopWords.test(term.toLowerCase()) ? null : stem(term.toLowerCase().replace(/^approvals?$/i, "approve")),
  });
  index.addAll(verbs.map((verb, id) => ({ ...verb, id, flags: verb.flags.map(({ name }) => name).join(" ") })));
  // A verb with many samples is no worse a match than one with few, so length counts little.
  const ranking = { boost: { word: 4, summary: 2, keywords: 1.5, flags: 0.5 }, bm25: { k: 1.2, b: 0.2, d: 0.5 } };
  const exact = index.search(text, ranking);
  const found = exact.length > 0 ? exact : index.search(text, { ...ranking, prefix: true, fuzzy: 0.25 });
  return found
    .filter(({ score }) => score >= minShare * (found[0]?.score ?? 0))
    .slice(0, maxFound)
    .flatMap(({ id }) => verbs[id as number] ?? []);
}
