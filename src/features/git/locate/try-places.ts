// Tries to change one field: wherever its value may be written, or only at given places.
import type { ConfiguredPlace } from "../../../core/ports/git.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { Goal } from "../../../kubernetes/locate/goal.ts";
import { candidatesAtPlace } from "./at-place.ts";
import { type Candidate, type Input, isValues } from "./candidate.ts";
import { findCandidates } from "./candidates.ts";
import { type ChosenEdit, chooseEdit, type Undecided } from "./choose.ts";
import { findDataCandidates, findValuesCandidates } from "./further.ts";
import { readInputs } from "./inputs.ts";
import { withoutOtherApps } from "./parent-values.ts";
import type { Trial } from "./prove.ts";
import type { Renders } from "./renders.ts";

export type Place = Pick<ConfiguredPlace, "file" | "path">;

export interface FieldSearch {
  readonly renders: Renders;
  readonly goal: Goal;
  readonly trial: Trial;
}

export type Unsuccessful = Undecided & {
  /** The places that were tried. Empty: any place. */
  readonly places: readonly Place[];
  /** The usual candidates, also those at other places. */
  readonly found: readonly Candidate[];
};

export async function tryPlaces(
  { renders, goal, trial: earlier }: FieldSearch,
  places: readonly Place[],
): Promise<ChosenEdit | Unsuccessful | Refusal> {
  const { search } = renders;
  const isAtPlace = places.length > 0;
  const trial = { ...earlier, isConfigured: earlier.isConfigured || isAtPlace };
  const wanted = { goal, edits: trial.edits, configured: places.map(({ file }) => file) };
  const readers = [search.parent ?? [], search.app].flat();
  const read = await Promise.all(readers.map((reader) => readInputs(renders, reader, wanted)));
  const unread = read.find(isRefusal);
  if (unread !== undefined) return unread;
  const inputs = read.flatMap((result) => (isRefusal(result) ? [] : result));
  const found = findCandidates(inputs, goal, search);
  const atPlaces = (all: readonly Candidate[], only: readonly Place[]) =>
    isAtPlace ? only.flatMap((place) => candidatesAtPlace(place, all, inputs, goal)) : withoutOtherApps(all, search);
  const candidates = atPlaces(found, places);
  const first = await chooseEdit(renders, { goal, candidates, trial, isAtPlace });
  if (isRefusal(first) || first.kind === "proved") return first;
  const wholeFiles = places.filter(({ path }) => path === null);
  if (first.kind === "several" || isWrittenInOwnFile(first) || (isAtPlace && wholeFiles.length === 0))
    return { ...first, places, found };
  const searched = { inputs, candidates: found, edits: trial.edits };
  // The bases stay among the candidates, so that an override of an automation's marker there is still refused.
  const bases = candidates.filter(({ tier }) => tier === "base");
  const rejected = [...first.rejected];
  for (const find of [findDataCandidates, findValuesCandidates]) {
    const more = await find(renders, goal, searched);
    if (isRefusal(more)) return more;
    const further = atPlaces(more, wholeFiles);
    const next = await chooseEdit(renders, { goal, candidates: [...further, ...bases], trial, isAtPlace });
    if (isRefusal(next) || next.kind === "proved") return next;
    if (next.kind === "several") return { ...next, places, found };
    const added = next.rejected.filter(({ candidate }) => further.includes(candidate));
    rejected.push(...added);
    // A key in the values would hide the chart's file from the CI that writes each release there.
    if (added.some(({ setsField }) => setsField)) break;
  }
  return { kind: "none", rejected, places, found };
}

const servesManyApps = (input: Input): boolean => input.role === "defaults" || (input.isParents && isValues(input));

/** An override from further away would hide that file from those who go on editing it. */
const isWrittenInOwnFile = ({ rejected }: Undecided & { readonly kind: "none" }): boolean =>
  rejected.some(
    ({ setsField, candidate: { tier, input } }) =>
      setsField && (tier === "written" || tier === "alias") && !servesManyApps(input),
  );
