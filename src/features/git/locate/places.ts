// Picks the entries of a repository's `places` that apply to a workload and a field, and fills in their patterns.
import type { ConfiguredPlace } from "../../../core/ports/git.ts";
import type { Goal } from "../../../kubernetes/locate/goal.ts";
import type { Search } from "./wanted.ts";

export interface PlacedWorkload {
  readonly cluster: string;
  readonly environment: string;
  readonly namespace: string | null;
  readonly name: string;
}

type Parts = ReadonlyMap<string, string>;

/** Keeps the order of the configuration. `{container}` is left for the field. */
export function placesFor(
  all: readonly ConfiguredPlace[],
  { cluster, environment, namespace, name }: PlacedWorkload,
): Pick<Search, "places" | "hasMisplacedPattern"> {
  const fullName = `${cluster}:${namespace}/${name}`;
  const known = Object.entries({ cluster, environment, namespace: namespace ?? "", name });
  const places = all.flatMap((place) => {
    if (place.isPattern !== true) return place.workload === fullName ? [place] : [];
    const parts = matchWorkload(place.workload, fullName);
    return parts === null ? [] : [withParts(place, new Map([...known, ...parts]))];
  });
  const isMisplaced = ({ workload, isPattern }: ConfiguredPlace) =>
    isPattern !== true && workload !== fullName && matchWorkload(workload, fullName) !== null;
  return { places, hasMisplacedPattern: all.some(isMisplaced) };
}

function matchWorkload(pattern: string, fullName: string): Parts | null {
  const names = fullName.split(/[:/]/);
  const matches = pattern.split(/[:/]/).map((part, index) => matchName(part, names[index] ?? ""));
  return matches.includes(null) ? null : new Map(matches.flatMap((parts) => [...(parts ?? [])]));
}

/** Each wildcard but the last takes as little as it can, so nothing is tried twice. A named part is never empty. */
function matchName(pattern: string, name: string): Parts | null {
  const [start = "", ...rest] = pattern.split(/(\*|\{\w+\})/);
  if (!name.startsWith(start)) return null;
  const parts = new Map<string, string>();
  let from = start.length;
  for (let index = 0; index < rest.length; index += 2) {
    const [wildcard = "", literal = ""] = rest.slice(index);
    const earliest = from + (wildcard === "*" ? 0 : 1);
    const end = index + 2 === rest.length ? name.length - literal.length : name.indexOf(literal, earliest);
    if (end < earliest || !name.startsWith(literal, end)) return null;
    if (wildcard !== "*") parts.set(wildcard.slice(1, -1), name.slice(from, end));
    from = end + literal.length;
  }
  return from === name.length ? parts : null;
}

function withParts(place: ConfiguredPlace, parts: Parts): ConfiguredPlace {
  const fill = (text: string) => text.replaceAll(/\{(\w+)\}/g, (written, part: string) => parts.get(part) ?? written);
  return { ...place, file: fill(place.file), path: place.path === null ? null : fill(place.path) };
}

const namesContainer = ({ container }: ConfiguredPlace, goal: Goal): boolean =>
  container !== null && (goal.kind === "replicas" || container === goal.item);

/** The entries for exactly this workload. One that names this container takes precedence over one for any container. */
export function findExactPlaces({ places }: Pick<Search, "places">, goal: Goal): readonly ConfiguredPlace[] {
  const ofKind = places.filter(({ value, isPattern }) => value === goal.kind && isPattern !== true);
  const forContainer = ofKind.filter((place) => namesContainer(place, goal));
  return forContainer.length > 0 ? forContainer : ofKind.filter(({ container }) => container === null);
}

export function findPatternPlaces({ places }: Pick<Search, "places">, goal: Goal): readonly ConfiguredPlace[] {
  return places
    .filter(({ value, isPattern }) => value === goal.kind && isPattern === true)
    .filter((place) => place.container === null || namesContainer(place, goal))
    .map((place) => withParts(place, new Map([["container", goal.item ?? ""]])));
}
