// Tries to change one field: wherever its value may be written, or only at given places.
import type { ConfiguredPlace } from "../../../core/ports/git.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { Goal } from "../../../kubernetes/locate/goal.ts";
import { candidatesAtPlace } from "./at-place.ts";
import { type Candidate, type Input, isValues } from "./candidate.ts";
import { findCandidates } from "./candidates.ts";
import { type ChosenEdit, chooseEdit, type Undecided } from "./choose.ts";
import { findFurtherCandidates } from "./further.ts";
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
  const further = await findFurtherCandidates(renders, goal, { inputs, candidates: found, edits: trial.edits });
  if (isRefusal(further)) return further;
  // The bases stay among the candidates, so that an override of an automation's marker there is still refused.
  const bases = candidates.filter(({ tier }) => tier === "base");
  const second = await chooseEdit(renders, {
    goal,
    candidates: [...atPlaces(further, wholeFiles), ...bases],
    trial,
    isAtPlace,
  });
  if (isRefusal(second) || second.kind === "proved") return second;
  if (second.kind === "several") return { ...second, places, found };
  return { kind: "none", rejected: [...first.rejected, ...second.rejected], places, found };
}

const servesManyApps = (input: Input): boolean => input.role === "defaults" || (input.isParents && isValues(input));

/** An override from further away would hide that file from those who go on editing it. */
const isWrittenInOwnFile = ({ rejected }: Undecided & { readonly kind: "none" }): boolean =>
  rejected.some(
    ({ setsField, candidate: { tier, input } }) =>
      setsField && (tier === "written" || tier === "alias") && !servesManyApps(input),
  );
