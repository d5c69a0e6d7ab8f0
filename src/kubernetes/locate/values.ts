// Finds candidates in Helm values: where a value is set, or a key that overrides it in the app's own values.
import type { Assignment, Path } from "./assignments.ts";
import type { Rank } from "./choose.ts";
import type { Goal } from "./goal.ts";
import { guessKeys } from "./guesses.ts";
import { type Layer, passedThroughCandidates, type ValuesCandidate } from "./layers.ts";
import { listLeaves } from "./leaves.ts";
import { findMatches } from "./matches.ts";

/** `read`: the paths that the chart's templates read. */
export function valuesCandidates<L extends Layer>(
  layers: readonly L[],
  read: readonly (readonly string[])[],
  goal: Goal,
): readonly ValuesCandidate<L>[] {
  const all = layers.flatMap((layer) => listLeaves(layer.values).map((leaf) => ({ ...leaf, layer })));
  const byPath = Map.groupBy(all, ({ path }) => path.join("\n"));
  const effective = [...byPath.values()].flatMap((group) => group.slice(0, 1));
  // A file comes before the definition, because the parent need not sync then.
  const overriding = (above: readonly L[]) => {
    const ownLayers = above.filter(({ isOwn }) => isOwn);
    return [false, true].flatMap((isParents) => ownLayers.find((item) => item.isParents === isParents) ?? []);
  };
  const found = findMatches(effective, goal).flatMap(({ leaf, attempts, fit, isUnset }) => {
    const { layer, path } = leaf;
    const ownTier = isUnset ? "override" : "written";
    const targets = overriding(layers.slice(0, layers.indexOf(layer)));
    const here = candidatesAt(layer, path, attempts, { tier: layer.isOwn ? ownTier : "base", fit });
    // Helm replaces a list as a whole.
    if (path.some((step) => typeof step === "number")) return here;
    return [...here, ...targets.flatMap((target) => candidatesAt(target, path, attempts, { tier: "override", fit }))];
  });
  const guessed = guessKeys(goal, effective, read).flatMap(({ path, attempts }, index) => {
    const beside = effective.filter((leaf) => leaf.path.slice(0, -1).join() === path.slice(0, -1).join());
    const siblings = new Map(beside.map((leaf) => [String(leaf.path.at(-1)), String(leaf.value ?? "")]));
    return overriding(layers).flatMap((target) =>
      candidatesAt(target, path, attempts(siblings), { tier: "guess", fit: -index }),
    );
  });
  return [...found, ...guessed, ...passedThroughCandidates(layers, read, goal)];
}

const candidatesAt = <L>(
  layer: L,
  path: Path,
  attempts: readonly (readonly Assignment[])[],
  rank: Rank,
): readonly ValuesCandidate<L>[] => attempts.map((assignments) => ({ layer, path, assignments, ...rank }));
