// Finds the freeze that `unfreeze` names by its place, in the words that `freeze` takes.

import { formatFrozenScope, type StoredFreeze } from "../../../core/records/freezes.ts";
import { type Refusal, refuse, withFixes, withWrongValue } from "../../../core/refusal.ts";
import { matchesAnyWildcard } from "../../../core/text/glob.ts";
import { everythingWords } from "./freeze-scope.ts";

/** Empty lists stand for everything. It asks no cluster, so the freeze of a deleted namespace is found too. */
interface TypedPlace {
  readonly places: readonly string[];
  readonly namespaces: readonly string[];
}

function readPlace(word: string): TypedPlace | null {
  const [, place, namespace] = /^([^/:]+)(?:[/:]([^/:]+))?[/:]?$/.exec(word) ?? [];
  if (place === undefined) return null;

  const places = everythingWords.includes(place.toLowerCase()) ? [] : [place];
  return { places, namespaces: namespace === undefined ? [] : [namespace] };
}

const placesOf = ({ scope }: StoredFreeze): readonly string[] => [...scope.environments, ...scope.clusters];

const isOfPlace = ({ workload, window }: StoredFreeze): boolean => workload === undefined && window === undefined;

/** Only a freeze of exactly this place counts, so that nobody ends more than they typed. */
export function findPlaceFreeze(freezes: readonly StoredFreeze[], word: string): StoredFreeze | Refusal | null {
  const typed = readPlace(word);
  if (typed === null) return null;

  const isExact = (freeze: StoredFreeze): boolean =>
    placesOf(freeze).join() === typed.places.join() && freeze.scope.namespaces.join() === typed.namespaces.join();
  const found = freezes.filter(isOfPlace).filter(isExact);
  if (found.length < 2) return found[0] ?? null;

  const message = `“${word}” has ${found.length} freezes: ${formatFreezes(found)}.`;
  return offer(found, word, refuse("ambiguous-target", message, ""));
}

/** Names the freezes of a wider or narrower place. A single word may also be a namespace. */
export function checkNoOverlap(
  freezes: readonly StoredFreeze[],
  word: string,
  known: readonly string[],
): Refusal | null {
  const typed = readPlace(word);
  if (typed === null) return null;

  const meet = (frozen: readonly string[], words: readonly string[]): boolean =>
    frozen.length === 0 || words.every((one) => matchesAnyWildcard(frozen, one));
  const isPlace = typed.places.every((place) => known.includes(place));
  const overlaps = (freeze: StoredFreeze): boolean => {
    const { namespaces } = freeze.scope;
    if (!isPlace) return namespaces.includes(word);
    return meet(placesOf(freeze), typed.places) && meet(namespaces, typed.namespaces);
  };
  const found = freezes.filter(isOfPlace).filter(overlaps);
  if (found.length === 0) return isPlace ? refuseNotFrozen(word) : null;

  const message = `No freeze is of exactly “${word}”. These overlap it: ${formatFreezes(found)}.`;
  return offer(found, word, refuse("no-such-freeze", message, ""));
}

function refuseNotFrozen(word: string): Refusal {
  const hint = "No command ends a freeze from the policy. List all freezes: `/ops freezes`";
  return withWrongValue(word, refuse("no-such-freeze", `There is no freeze of “${word}” that a person has set.`, hint));
}

function formatFreezes(freezes: readonly StoredFreeze[]): string {
  return freezes.map((freeze) => `${freeze.name} (${formatFrozenScope(freeze)}, by ${freeze.by.name})`).join(", ");
}

function offer(freezes: readonly StoredFreeze[], word: string, refusal: Refusal): Refusal {
  const fixes = freezes.map(({ name }) => ({ name }));
  return withFixes(fixes, withWrongValue(word, refusal));
}
