// Lists the edits that may give a field its wanted value, narrowest first.
import { textAt } from "../../../core/json/json.ts";
import { byNarrowness } from "../../../kubernetes/locate/choose.ts";
import { changesScalar, type Goal } from "../../../kubernetes/locate/goal.ts";
import type { Candidate, Input } from "./candidate.ts";
import { chartEntryCandidates, withoutChartEntries } from "./chart-entries.ts";
import { generatorCandidates, mergedKeyRemovals, variableCandidates } from "./generators.ts";
import { helmCandidates, markParentBases } from "./helm-layers.ts";
import { findMatchingObjects, findObjects, inPlaceCandidates, isFromVariable, type WrittenObject } from "./in-place.ts";
import { imageEntryCandidates, kustomizeOverrides } from "./kustomize.ts";
import { nodeAt, nodeText } from "./nodes.ts";
import { patchCandidates, patchRemovals } from "./patches.ts";
import type { Search } from "./wanted.ts";

const beforeAnyEdit = 1_000;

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
  const generated = generatorCandidates(inputs, goal);
  // A patch would hide every later edit of the app's own generator.
  const patches = generated.some(({ tier }) => tier !== "base") ? [] : patchCandidates(inputs, kustomizations, goal);
  // Otherwise an undo would leave the base's value in the overlay, where it hides later edits of the base.
  const removals =
    search.tidiesPatches && changesScalar(goal)
      ? [...patchRemovals(inputs, kustomizations, goal), ...mergedKeyRemovals(inputs, goal)]
      : [];
  return [
    ...removals.map((removal, index) => ({ ...removal, tier: "written" as const, fit: beforeAnyEdit - index })),
    ...generated,
    ...variableCandidates(inputs, goal, search),
    ...[...specs, ...kustomizations].flatMap((written) => imageEntryCandidates(written, goal)),
    ...helmCandidates(withoutChartEntries(inputs), definitions, goal, search),
    ...chartEntryCandidates(inputs, goal),
    ...inPlaceCandidates(markParentBases(inputs), goal, search),
    ...(isFromVariable(inputs, goal, search) ? [] : [...kustomizeOverrides(kustomizations, goal), ...patches]),
  ].toSorted(byNarrowness);
}
