// Lists the edits that may give a field its wanted value, narrowest first, or those at the configured place.
import { textAt } from "../../../core/json/json.ts";
import type { ConfiguredPlace } from "../../../core/ports/git.ts";
import { isScalar } from "../../../kubernetes/edits.ts";
import { byNarrowness } from "../../../kubernetes/locate/choose.ts";
import type { Goal } from "../../../kubernetes/locate/goal.ts";
import { parseImage } from "../../../kubernetes/locate/image.ts";
import { listLeaves } from "../../../kubernetes/locate/leaves.ts";
import { withOldType } from "../../../kubernetes/locate/matches.ts";
import type { Candidate, Input } from "./candidate.ts";
import { chartEntryCandidates, withoutChartEntries } from "./chart-entries.ts";
import { helmCandidates, markParentBases } from "./helm-layers.ts";
import { findMatchingObjects, findObjects, inPlaceCandidates, isFromVariable, type WrittenObject } from "./in-place.ts";
import { generatorCandidates, imageEntryCandidates, kustomizeOverrides } from "./kustomize.ts";
import { dottedPath, nodeAt, nodeText, toJson } from "./nodes.ts";
import { patchCandidates } from "./patches.ts";
import type { Search } from "./wanted.ts";

export function findCandidates(inputs: readonly Input[], goal: Goal, search: Search): readonly Candidate[] {
  const { object } = search.app;
  const parents = inputs.filter(({ isParents }) => isParents).flatMap(findObjects);
  const similar = findMatchingObjects(parents, textAt(object, "kind"), textAt(object, "metadata", "name"));
  const exact = similar.filter(({ node }) => nodeText(node, "metadata", "name") === textAt(object, "metadata", "name"));
  const definitions = exact.length > 0 ? exact : similar;
  const kustomizations = inputs
    .filter(({ role, isParents }) => role === "kustomization" && !isParents)
    .flatMap(findObjects);
  const specs = definitions.flatMap((definition): readonly WrittenObject[] => {
    const node = nodeAt(definition.node, "spec");
    return node === undefined ? [] : [{ ...definition, node, prefix: [...definition.prefix, "spec"] }];
  });
  const generated = kustomizations.flatMap((written) => generatorCandidates(written, goal));
  // A patch would hide every later edit of the app's own generator.
  const patches = generated.some(({ tier }) => tier !== "base") ? [] : patchCandidates(inputs, kustomizations, goal);
  return [
    ...generated,
    ...[...specs, ...kustomizations].flatMap((written) => imageEntryCandidates(written, goal)),
    ...helmCandidates(withoutChartEntries(inputs), definitions, goal),
    ...chartEntryCandidates(inputs, goal),
    ...inPlaceCandidates(markParentBases(inputs), goal, search),
    ...(isFromVariable(inputs, goal, search) ? [] : [...kustomizeOverrides(kustomizations, goal), ...patches]),
  ].toSorted(byNarrowness);
}

export function candidatesAtPlace(
  place: ConfiguredPlace,
  all: readonly Candidate[],
  inputs: readonly Input[],
  goal: Goal,
): readonly Candidate[] {
  const inFile = all.filter(({ input }) => input.path === place.file);
  if (place.path === null) return inFile;
  const placePath = place.path.replaceAll(/\[([^\]]*)\]/g, ".$1").replace(/^\./, "");
  const isAtPlace = ({ document, path }: Pick<Candidate, "document" | "path">) =>
    path.join(".") === placePath || dottedPath(document, path) === placePath;
  const found = inFile.filter(
    (other) => isAtPlace(other) || other.assignments.some(({ path }) => isAtPlace({ ...other, path })),
  );
  const { value: scalar } = goal;
  if (found.length > 0 || !isScalar(scalar)) return found;
  // The scalar need not look like the value: a template may build the value from it.
  return inputs
    .filter(({ path }) => path === place.file)
    .flatMap((input) =>
      input.documents.flatMap((document) =>
        listLeaves(toJson(document)).map((leaf) => ({ input, document, path: leaf.path, leaf })),
      ),
    )
    .filter(isAtPlace)
    .flatMap(({ leaf, ...at }) => {
      const values = goal.kind === "image" ? [parseImage(String(scalar)).version, scalar] : [withOldType(leaf, scalar)];
      return values.map(
        (value): Candidate => ({ ...at, assignments: [{ path: at.path, value }], tier: "written", fit: 0 }),
      );
    });
}
