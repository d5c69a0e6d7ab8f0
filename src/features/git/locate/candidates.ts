// Lists the edits that may give a field its wanted value, narrowest first, or those at the configured place.
import { textAt } from "../../../core/json/json.ts";
import type { ConfiguredPlace } from "../../../core/ports/git.ts";
import { isScalar } from "../../../kubernetes/edits.ts";
import { byNarrowness } from "../../../kubernetes/locate/choose.ts";
import type { Goal } from "../../../kubernetes/locate/goal.ts";
import { parseImage } from "../../../kubernetes/locate/image.ts";
import { listLeaves } from "../../../kubernetes/locate/leaves.ts";
import { likeOld } from "../../../kubernetes/locate/matches.ts";
import type { Candidate, Input } from "./candidate.ts";
import { helmCandidates, withParentsBases } from "./helm-layers.ts";
import { findObjects, inPlaceCandidates, isFromVariable, namesakes, type Written } from "./in-place.ts";
import { generatorLiterals, imageEntries, kustomizeOverrides } from "./kustomize.ts";
import { dottedPath, nodeAt, nodeText, toJson } from "./nodes.ts";
import { patchCandidates } from "./patches.ts";
import type { Search } from "./wanted.ts";

export function findCandidates(inputs: readonly Input[], goal: Goal, search: Search): readonly Candidate[] {
  const { object } = search.app;
  const parents = inputs.filter(({ isParents }) => isParents).flatMap(findObjects);
  const similar = namesakes(parents, textAt(object, "kind"), textAt(object, "metadata", "name"));
  const exact = similar.filter(({ node }) => nodeText(node, "metadata", "name") === textAt(object, "metadata", "name"));
  const definitions = exact.length > 0 ? exact : similar;
  const kustomizations = inputs
    .filter(({ role, isParents }) => role === "kustomization" && !isParents)
    .flatMap(findObjects);
  const specs = definitions.flatMap((definition): readonly Written[] => {
    const node = nodeAt(definition.node, "spec");
    return node === undefined ? [] : [{ ...definition, node, prefix: [...definition.prefix, "spec"] }];
  });
  const generated = kustomizations.flatMap((written) => generatorLiterals(written, goal));
  // A patch would hide every later edit of the app's own generator.
  const patches = generated.some(({ tier }) => tier !== "base") ? [] : patchCandidates(inputs, kustomizations, goal);
  return [
    ...generated,
    ...[...specs, ...kustomizations].flatMap((written) => imageEntries(written, goal)),
    ...helmCandidates(inputs, definitions, goal),
    ...inPlaceCandidates(withParentsBases(inputs), goal, search),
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
      const values = goal.kind === "image" ? [parseImage(String(scalar)).version, scalar] : [likeOld(leaf, scalar)];
      return values.map(
        (value): Candidate => ({ ...at, assignments: [{ path: at.path, value }], tier: "written", fit: 0 }),
      );
    });
}
